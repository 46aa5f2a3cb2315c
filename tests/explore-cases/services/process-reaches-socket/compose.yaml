services:
  api: { image: "node:26", command: node api.mjs, env_file: .env, expose: [8080] }
