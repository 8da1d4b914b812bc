FROM node:lts AS build
WORKDIR /app
# The lab's builder has no internet, so the test has run `npm ci`.
COPY . .
RUN npm run build && npm prune --omit=dev --offline

FROM node:lts
WORKDIR /app
COPY --from=build /app/node_modules node_modules
COPY package.json server.js ./
COPY --from=build /app/dist dist
USER 1000
EXPOSE 3000
CMD ["npm", "start"]
