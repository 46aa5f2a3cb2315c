FROM node:26-slim
WORKDIR /app
RUN npm install ioredis@6.2.0 pg@8.23.1
COPY server.mjs ./
