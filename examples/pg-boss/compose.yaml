services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  api:
    build: .
    command: node installed/api.mjs
    restart: unless-stopped
    depends_on: [db]
    environment: { DATABASE_URL: "postgres://shop:secret@db/shop" }
    expose: [8080]
  worker:
    build: .
    command: node installed/worker.mjs
    restart: unless-stopped
    depends_on: [db]
    environment: { DATABASE_URL: "postgres://shop:secret@db/shop", FIX: "${FIX:-off}" }
    deploy: { replicas: 2 }
