# Directus on PostgreSQL, with a cache in Redis that each write purges.
services:
  database:
    image: postgres:15
    environment: { POSTGRES_USER: directus, POSTGRES_PASSWORD: secret }
  cache:
    image: redis:6
  directus:
    image: directus/directus:12.3.1
    command: sh start.sh
    depends_on: [database, cache]
    expose: [8055]
    environment:
      SECRET: test-only-test-only-test-only-test-only
      DB_CLIENT: pg
      DB_CONNECTION_STRING: postgres://directus:secret@database/directus
      CACHE_ENABLED: "true"
      CACHE_AUTO_PURGE: "true"
      CACHE_STORE: redis
      REDIS: redis://cache:6379
      ADMIN_EMAIL: admin@example.com # Directus refuses an address that ends in .example.
      ADMIN_PASSWORD: test-only
      ADMIN_TOKEN: admin-token
      PUBLIC_URL: http://cms.example
      TELEMETRY: "false"
      # Directus looks up its hosts in spite of the line above.
      TELEMETRY_URL: http://telemetry.example
      COMPLIANCE_URL: http://telemetry.example
