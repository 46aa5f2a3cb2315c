services:
  api:
    command: [node, api.mjs]
    init: ${INIT:-false}
