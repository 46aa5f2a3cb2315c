services:
  api:
    image: seamproof-base
    working_dir: /app
    restart: unless-stopped
    volumes: ["./api.mjs:/app/api.mjs:ro"]
    environment:
      WEAKNESS: ${WEAKNESS:-none}
    command: node api.mjs
    expose: [8080]
