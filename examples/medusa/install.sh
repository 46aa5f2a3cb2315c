#!/usr/bin/env bash
# Installs Medusa in installed/, and makes seed.sql and seeded.json there. Needs PostgreSQL.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
source ../runner/postgresql.sh
mkdir -p installed
# Medusa looks for its configuration and its packages in the folder where it runs.
cp medusa-config.cjs installed/medusa-config.js
cp seed.cjs installed/seed.js
cd installed
npm install --prefix . --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact \
  @medusajs/{medusa,framework,cli,admin-sdk}@2.21.2 pg@8.23.1

export MEDUSA_DISABLE_TELEMETRY=true XDG_CONFIG_HOME=$scratch/config NODE_ENV=production
export DATABASE_URL=postgres://postgres@$PGHOST:$PGPORT/app
env -u REDIS_URL node_modules/.bin/medusa db:migrate >migrate.log
env -u REDIS_URL node_modules/.bin/medusa exec ./seed.js
pg_dump --no-owner -f seed.sql
