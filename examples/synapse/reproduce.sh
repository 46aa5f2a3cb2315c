#!/usr/bin/env bash
# Shows the bug of REPORT.md with no harness, on a PostgreSQL of its own. Run install.sh first.
set -euo pipefail
cd "$(dirname "$0")"
source ../runner/postgresql.sh
createdb --template template0 --locale C synapse
PORT=$(free_port) installed/venv/bin/python reproduce.py "$scratch"
