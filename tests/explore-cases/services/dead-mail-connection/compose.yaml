services:
  mail: { image: "node:22", command: node mail.mjs, expose: [1025] }
  api: { image: "node:22", command: node api.mjs, expose: [8080], depends_on: [mail] }
