services:
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: secret }
    volumes: ["./migrations:/docker-entrypoint-initdb.d:ro"]
  api:
    image: node:26
    command: node server.mjs
    working_dir: /srv
    volumes: [".:/srv"]
    restart: unless-stopped
    init: true
    ports: ["18480:8080"]
    depends_on: [db]
    environment: { DATABASE_URL: "postgres://postgres:secret@db/postgres" }
