services:
  worker:
    build: .
    command: node worker.mjs
    environment: { FIX: "${FIX:-off}", MODE: "${MODE:-leased}" }
    depends_on: [db]
