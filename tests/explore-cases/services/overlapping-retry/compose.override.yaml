services:
  payments:
    build: .
    command: node payments.mjs
    restart: unless-stopped
    environment: { FIX: "${FIX:-off}" }
    expose: [8080]
    depends_on: [db]
  api: { depends_on: [payments] }
