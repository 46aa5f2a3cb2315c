services:
  api:
    environment: { POOL: "${POOL:-10}", LOOKUP: "${LOOKUP:-off}" }
