# Synapse on PostgreSQL, with the collation that its manual asks for.
services:
  db:
    image: postgres:15
    environment:
      POSTGRES_USER: synapse
      POSTGRES_PASSWORD: secret
      POSTGRES_INITDB_ARGS: --encoding=UTF-8 --lc-collate=C --lc-ctype=C
  synapse:
    image: matrixdotorg/synapse:v1.163.2
    command: installed/venv/bin/python -m synapse.app.homeserver -c homeserver.yaml
    restart: unless-stopped
    depends_on: [db]
    expose: [8008]
