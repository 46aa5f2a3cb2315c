#!/usr/bin/env bash
# Installs pretix in installed/, and makes installed/seed.sql. Needs PostgreSQL, Python 3.11 or newer, and pip.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
# The system's Python, because the nodes' user may be unable to read one in a home folder.
/usr/bin/python3 -m venv --without-pip installed/venv
pip --python installed/venv/bin/python install -q pretix==2026.8.0 gunicorn==27.0.1

source ../runner/postgresql.sh
export DATA_DIR=$scratch/pretix PRETIX_DATABASE_BACKEND=postgresql PRETIX_DATABASE_NAME=app
export PRETIX_DATABASE_USER=postgres PRETIX_DATABASE_HOST=$PGHOST PRETIX_DATABASE_PORT=$PGPORT
installed/venv/bin/python -m pretix migrate -v 0
installed/venv/bin/python seed.py
pg_dump --no-owner -f installed/seed.sql
