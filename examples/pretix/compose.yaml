# After pretix's "Small-scale manual deployment": gunicorn, a Celery worker, PostgreSQL and Redis. install.sh makes seed.sql.
x-app: &app
  image: pretix/standalone:2026.8.0
  restart: unless-stopped
  depends_on: [db, redis]
  environment:
    PRETIX_PRETIX_URL: http://127.0.0.1 # pretix refuses any other Host
    PRETIX_PRETIX_ALLOW_HTTP_TO_PRIVATE_NETWORKS: "true"
    PRETIX_DJANGO_SECRET: test-only-test-only-test-only-test-only-test-only-1
    PRETIX_DATABASE_BACKEND: postgresql
    PRETIX_DATABASE_NAME: pretix
    PRETIX_DATABASE_USER: pretix
    PRETIX_DATABASE_PASSWORD: secret
    PRETIX_DATABASE_HOST: db
    PRETIX_REDIS_LOCATION: redis://redis/0
    PRETIX_REDIS_SESSIONS: "true"
    PRETIX_CELERY_BACKEND: redis://redis/1
    PRETIX_CELERY_BROKER: redis://redis/2
services:
  db:
    image: postgres:16
    environment: { POSTGRES_USER: pretix, POSTGRES_PASSWORD: secret, POSTGRES_DB: pretix }
    volumes: ["./installed/seed.sql:/docker-entrypoint-initdb.d/seed.sql"]
  redis:
    image: redis:7
  web:
    <<: *app
    command: installed/venv/bin/gunicorn pretix.wsgi --name pretix --workers 1 --bind=0.0.0.0:8345
    ports: ["8345:8345"]
  worker:
    <<: *app
    command: installed/venv/bin/celery -A pretix.celery_app worker -l info --concurrency 1
