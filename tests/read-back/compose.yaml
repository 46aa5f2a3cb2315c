# With MISTAKE=keeps-cache, the API drops its cache only after a write that is known to have succeeded.
services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: secret }
  api:
    image: node:26
    working_dir: /app
    volumes: [".:/app:ro"]
    command: node service.mjs
    restart: unless-stopped
    environment: { MISTAKE: "${MISTAKE:-none}" }
    depends_on: [db]
    expose: [8080]
