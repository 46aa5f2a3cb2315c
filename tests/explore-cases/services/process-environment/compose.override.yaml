services:
  db:
    environment: { POSTGRES_INITDB_ARGS: --lc-collate=C --lc-ctype=C }
  api: { working_dir: /app, volumes: [".:/app"] }
