services:
  replica:
    build: .
    command: sh replica.sh
    restart: unless-stopped
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: secret }
    expose: [5432]
    depends_on: [db]
  worker:
    build: .
    command: node worker.mjs
    restart: unless-stopped
    environment: { FIX: "${FIX:-off}" }
    depends_on: [db, replica]
  api: { depends_on: [replica] }
