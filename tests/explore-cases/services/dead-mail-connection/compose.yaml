services:
  mail: { image: "node:26", command: node mail.mjs, expose: [1025] }
  api: { image: "node:26", command: node api.mjs, expose: [8080], depends_on: [mail] }
