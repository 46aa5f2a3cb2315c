services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  redis:
    image: redis:7
    command: redis-server --repl-diskless-sync-delay 0
  replica:
    image: redis:7
    command: redis-server --replicaof redis 6379
    depends_on: [redis]
  ledger:
    image: mariadb:10.11
    command: --server-id=1 --log-bin=bin
    environment: { MARIADB_ROOT_PASSWORD: secret, MARIADB_DATABASE: app }
    volumes: ["./ledger.sql:/docker-entrypoint-initdb.d/ledger.sql:ro"]
  ledger-replica:
    image: mariadb:10.11
    command: --server-id=2 --replicate-wild-do-table=app.%
    environment: { MARIADB_ROOT_PASSWORD: secret, MARIADB_DATABASE: app }
    volumes: ["./ledger-replica.sql:/docker-entrypoint-initdb.d/replica.sql:ro"]
    depends_on: [ledger]
  api:
    build: .
    command: node api.mjs
    restart: unless-stopped
    depends_on: [db, redis, replica, ledger, ledger-replica]
    environment: { FIX: "${FIX:-off}" }
    expose: [8080]
