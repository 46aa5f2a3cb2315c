#!/usr/bin/env bash
# Shows the bug of REPORT.md with no harness, on a MariaDB of its own. Run install.sh first.
set -euo pipefail
cd "$(dirname "$0")"
PATH=$PATH:/usr/sbin
scratch=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$scratch"' EXIT
options=(--no-defaults --datadir="$scratch/data" --user="$(id -un)")
mariadb-install-db "${options[@]}" >/dev/null
mariadbd "${options[@]}" --skip-networking --skip-grant-tables --socket="$scratch/db.sock" --log-error="$scratch/log" &
mariadb-admin --no-defaults --socket="$scratch/db.sock" --wait=12 --silent create wp
DB_HOST=localhost:$scratch/db.sock php seed.php
node reproduce.mjs "$scratch/db.sock"
