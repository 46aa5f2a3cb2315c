services:
  # A pooler in front of a server that the run has not started. The test writes its settings.
  db: { image: edoburu/pgbouncer, command: pgbouncer pgbouncer.ini, expose: [5432], volumes: ["./own:/own"] }
  api: { image: "node:26", command: node api.mjs, expose: [8080], depends_on: [db] }
