services:
  api: { image: "node:26", command: node api.mjs }
