services:
  migrate:
    build: .
    command: .venv/bin/python app.py migrate
    environment: { PYTHONPATH: ../lib }
    depends_on: [db]
  worker:
    build: .
    command: .venv/bin/python -u app.py worker
    restart: unless-stopped
    environment: { FIX: "${FIX:-off}", PYTHONPATH: ../lib }
    depends_on: { migrate: { condition: service_completed_successfully } }
  api:
    command: .venv/bin/python -u app.py api
    depends_on: { migrate: { condition: service_completed_successfully } }
