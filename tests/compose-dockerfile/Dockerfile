FROM node:26 AS base
WORKDIR /app
COPY . .

FROM base
ENV PORT=3000
EXPOSE $PORT
CMD ["node", "/app/server.mjs"]
