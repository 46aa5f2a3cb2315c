services:
  api:
    image: seamproof-base
    command: [node, api.mjs]
    user: "1234"
    read_only: true
    working_dir: /app
    volumes: [".:/app:ro"]
    expose: [8080]
