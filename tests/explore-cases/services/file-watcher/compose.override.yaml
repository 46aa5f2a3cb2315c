services:
  board:
    build: .
    command: node --watch board.mjs
    expose: [8080]
    depends_on: [db]
