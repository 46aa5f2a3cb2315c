# `api` runs the image that `worker` builds, and finds its script only with the WORKDIR of that Dockerfile.
services:
  worker: { build: ., image: my-app, command: node worker.mjs, depends_on: [cache] }
  api: { image: my-app, command: node api.mjs, expose: [8080], depends_on: [cache] }
  cache: { image: "redis:7", command: redis-server --appendonly yes }
