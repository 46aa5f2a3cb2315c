services:
  api:
    healthcheck: { test: "curl -fsS http://localhost:8081/" }
