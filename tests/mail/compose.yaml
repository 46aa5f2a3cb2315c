services:
  redis:
    image: redis:7
  api:
    build: .
    command: node service.mjs api
    restart: unless-stopped
    depends_on: [redis]
    expose: [8080]
  worker:
    build: .
    command: ${WORKER:-node service.mjs worker}
    restart: unless-stopped
    depends_on: [redis, mailbox]
    environment:
      SMTP_HOST: ${SMTP_HOST:-smtp.example}
      SMTP_PORT: ${SMTP_PORT:-465}
      MISTAKE: ${MISTAKE:-none}
  mailbox:
    build: .
    command: node service.mjs mailbox
    restart: unless-stopped
    expose: [1025]
