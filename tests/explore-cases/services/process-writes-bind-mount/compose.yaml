services:
  api:
    image: node:22
    working_dir: /app
    volumes: [".:/app"]
    command: node api.mjs
    expose: [8080]
