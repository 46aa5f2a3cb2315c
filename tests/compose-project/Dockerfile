FROM seamproof-base
COPY service.mjs /service.mjs
