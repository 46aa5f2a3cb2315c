#!/usr/bin/env bash
# Installs django-oscar in installed/, and makes installed/seed.sql. Needs PostgreSQL, Python 3.11 or newer, and pip.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
# The system's Python, because the nodes' user may be unable to read one in a home folder.
/usr/bin/python3 -m venv --without-pip installed/venv
pip --python installed/venv/bin/python install -q django-oscar==4.2.1 Django==5.2.20 sorl-thumbnail==12.11.0 \
  'psycopg[binary]==3.3.11' gunicorn==27.0.1
# Oscar shows this picture for a product that has none.
mkdir -p installed/media
cp installed/venv/lib/*/site-packages/oscar/static/oscar/img/image_not_found.jpg installed/media/

source ../runner/postgresql.sh
export DJANGO_SETTINGS_MODULE=shop.settings PYTHONDONTWRITEBYTECODE=1
installed/venv/bin/python -m django migrate -v 0
installed/venv/bin/python seed.py
pg_dump --no-owner -f installed/seed.sql
