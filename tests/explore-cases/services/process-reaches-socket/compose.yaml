services:
  api: { image: "node:22", command: node api.mjs, env_file: .env, expose: [8080] }
