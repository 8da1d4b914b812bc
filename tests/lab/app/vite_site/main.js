import "./style.css";

document.querySelector("button").onclick = async () => {
  const module = await import("./lazy.js").catch((error) => ({ default: error.message }));
  document.querySelector("output").textContent = module.default;
};
