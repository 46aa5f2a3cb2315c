services:
  # The second replica.
  api-b:
    build: .
    command: node api.mjs
    restart: unless-stopped
    environment: { FIX: "${FIX:-off}", MODE: "${MODE:-usual}", PYTHONPATH: ../lib }
    expose: [8080]
    depends_on: [db]
