# The image for nodes. `harness test --driver docker` and docker/compose.yaml build it.
# Any base image with Node.js 26 or newer works. The programs that faults need are added if the base lacks them.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
# The base image may have set another user, who couldn't install packages.
USER root

# Adds `iptables` and `tc` for faults in the node's network, and the user `node`. Without setuid programs that user can't become root.
RUN if ! command -v iptables >/dev/null || ! command -v tc >/dev/null; then \
      apt-get update && apt-get install -y --no-install-recommends iptables iproute2 && rm -rf /var/lib/apt/lists/*; \
    fi; \
    id node >/dev/null 2>&1 || useradd --no-create-home --shell /usr/sbin/nologin node; \
    install -d -o node -g node /data; \
    find / -xdev -type f -perm /6000 -exec chmod a-s {} +

# The target's files are the last layer, so a change of the target rebuilds only this layer.
ARG FILES=files/
COPY ${FILES} /seamproof/

USER node
WORKDIR /data
ENV NODE_ENV=production HOST=0.0.0.0 PORT=8080 DATA_DIR=/data
EXPOSE 8080
HEALTHCHECK --interval=30s --timeout=5s --retries=3 \
  CMD ["node", "-e", "fetch(`http://127.0.0.1:${process.env.PORT}/health/live`).then((answer) => process.exit(answer.ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT []
CMD ["node", "/seamproof/bundle.cjs"]
