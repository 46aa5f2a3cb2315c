# After Medusa's deployment guide: a server, a worker, PostgreSQL and Redis. install.sh makes seed.sql.
x-env: &env
  NODE_ENV: production
  MEDUSA_DISABLE_TELEMETRY: "true"
  DATABASE_URL: postgres://postgres:postgres@postgres:5432/medusa
  REDIS_URL: redis://redis:6379
x-app: &app
  build: .
  command: sh -c 'cd installed && exec node_modules/.bin/medusa start'
  restart: unless-stopped
  depends_on: [postgres, redis]
services:
  postgres:
    image: postgres:15-alpine
    environment: { POSTGRES_DB: medusa, POSTGRES_USER: postgres, POSTGRES_PASSWORD: postgres }
    volumes: ["./installed/seed.sql:/docker-entrypoint-initdb.d/seed.sql"]
  redis:
    image: redis:7-alpine
  server:
    <<: *app
    environment: { <<: *env, MEDUSA_WORKER_MODE: server }
    ports: ["9000:9000"]
  worker:
    <<: *app
    environment: { <<: *env, MEDUSA_WORKER_MODE: worker }
