services:
  cache: { image: "redis:7" }
  api: { image: "node:26", command: node api.mjs, expose: [8080], depends_on: [cache] }
