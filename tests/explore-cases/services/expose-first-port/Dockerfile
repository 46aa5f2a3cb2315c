FROM node:26
WORKDIR /app
COPY . .
# The debugger, and the API
EXPOSE 9229 8080
CMD ["node", "api.mjs"]
