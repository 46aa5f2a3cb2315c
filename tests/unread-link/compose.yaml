x-service: &service
  image: seamproof-base
  working_dir: /app
  volumes: ["./service.mjs:/app/service.mjs:ro"]
  environment:
    RESEND: ${RESEND:-never}
    POLL: ${POLL:-off}
    QUOTES: ${QUOTES:-1}

services:
  ledger:
    <<: *service
    command: node service.mjs ledger
    expose: [7000]
  api:
    <<: *service
    command: node service.mjs api
    depends_on: [ledger]
    expose: [8080]
