services:
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: secret, ROWS: "${ROWS:-0}" }
    volumes: ["./seed.sh:/docker-entrypoint-initdb.d/seed.sh:ro"]
  api:
    image: node:26
    command: node api.mjs
    expose: [8080]
    depends_on: [db]
