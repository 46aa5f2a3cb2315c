# The shop in shop/, on gunicorn and PostgreSQL. install.sh makes seed.sql.
services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret, POSTGRES_DB: app }
    volumes: ["./installed/seed.sql:/docker-entrypoint-initdb.d/seed.sql"]
  web:
    image: python:3.11
    command: installed/venv/bin/gunicorn 'django.core.wsgi:get_wsgi_application()' --bind 0.0.0.0:8000 --workers 2 --preload
    environment: { DJANGO_SETTINGS_MODULE: shop.settings, PGHOST: db, PGUSER: shop, PGPASSWORD: secret }
    restart: unless-stopped
    depends_on: [db]
    expose: [8000]
