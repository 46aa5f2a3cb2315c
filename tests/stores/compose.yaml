services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
  cache:
    image: redis:7
  documents:
    image: mongo:7
    command: sh -c 'exec mongod --dbpath "$$DATA_DIR" --bind_ip_all --nounixsocket'
    expose: [27017]
  api:
    build: .
    command: node service.mjs
    depends_on: [db, cache, documents]
    expose: [8000]
