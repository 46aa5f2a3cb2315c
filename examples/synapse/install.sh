#!/usr/bin/env bash
# Installs Synapse in installed/, and makes its signing key. Needs Python 3.11 or newer, and pip.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
# The system's Python, because the nodes' user may be unable to read one in a home folder.
/usr/bin/python3 -m venv --without-pip installed/venv
pip --python installed/venv/bin/python install -q matrix-synapse==1.163.2 psycopg2-binary==2.9.13
installed/venv/bin/generate_signing_key >installed/signing.key
