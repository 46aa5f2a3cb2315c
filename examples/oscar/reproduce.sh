#!/usr/bin/env bash
# Shows the bug of REPORT.md with no harness, on a PostgreSQL of its own. Run install.sh first.
set -euo pipefail
cd "$(dirname "$0")"
source ../runner/postgresql.sh
psql -q -v ON_ERROR_STOP=1 -f installed/seed.sql >/dev/null
DJANGO_SETTINGS_MODULE=shop.settings EMAIL_BACKEND=django.core.mail.backends.dummy.EmailBackend \
  PYTHONDONTWRITEBYTECODE=1 installed/venv/bin/python reproduce.py
