services:
  api:
    image: node:26
    working_dir: /app
    volumes: [".:/app"]
    command: node api.mjs
    expose: [8080]
