#!/usr/bin/env bash
# Installs Vendure and Node.js 22 in installed/, and makes installed/seed.sql. Needs micromamba and PostgreSQL.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
mkdir -p installed
[ -x installed/conda/bin/node ] || micromamba create -q -y -p "$PWD/installed/conda" -c conda-forge nodejs=22.22.3
export PATH=$PWD/installed/conda/bin:$PATH
# No scripts: they would compile re2, which Vendure uses only with SQLite.
npm install --prefix installed --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact \
  @vendure/core@3.8.2 @vendure/common@3.8.2 @vendure/payments-plugin@3.5.6 stripe@13.11.0 pg@8.23.1

source ../runner/postgresql.sh
NODE_PATH=installed/node_modules VENDURE_DISABLE_TELEMETRY=true BIND=127.0.0.1 PORT=0 \
  DB_HOST=$PGHOST DB_PORT=$PGPORT DB_NAME=app DB_USERNAME=postgres node seed.cjs
pg_dump --no-owner -f installed/seed.sql
