services:
  api: { command: .venv/bin/python -u api.py }
