services:
  s3:
    build: .
    command: .venv/bin/python -m moto.server -H 0.0.0.0 -p 9000
    restart: unless-stopped
    environment: { AWS_EC2_METADATA_DISABLED: "true", AWS_ACCESS_KEY_ID: dummy, AWS_SECRET_ACCESS_KEY: dummy-secret }
    expose: [9000]
  api:
    command: .venv/bin/python -u api.py
    environment: { AWS_EC2_METADATA_DISABLED: "true" }
    # Without a target, the published port tells which service the customers call.
    ports: ["18338:8080"]
    depends_on: [s3]
