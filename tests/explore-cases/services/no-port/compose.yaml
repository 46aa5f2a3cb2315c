services:
  api: { image: "node:22", command: node api.mjs }
