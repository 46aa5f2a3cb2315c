# RACE=seat plants one race, RACE=seat:repaired repairs it, RACE=all plants all. See README.md.
services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  cache:
    image: redis:7
  api:
    build: .
    command: node server.mjs
    depends_on: [db, cache]
    environment:
      RACE: ${RACE:-all}
      POOL: ${POOL:-10}
      HOST: 0.0.0.0
      DATABASE_URL: postgres://shop:secret@db/shop
      REDIS_URL: redis://cache
      PROVIDER_URL: http://provider.example
    ports: ["127.0.0.1::8000"]
