services:
  api:
    ports: ["18473:8080"]
