// Like most starters, this server has no handler for its stop signal.
import express from "express";

express()
  .use(express.static("dist"))
  .post("/upload", express.raw({ type: () => true }), (request, response) => response.json(request.body.length))
  .listen(3000);
