services:
  db:
    image: mariadb:11
    environment: { MARIADB_DATABASE: shop, MARIADB_ROOT_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  documents:
    image: mongo:7
    command: sh -c 'exec mongod --dbpath "$$DATA_DIR" --bind_ip_all --nounixsocket'
    expose: [27017]
  broker:
    image: rabbitmq:3
  api:
    build: .
    command: node service.mjs
    environment:
      REPAIRED: ${REPAIRED:-no}
    depends_on: [db, documents, broker]
    expose: [8000]
