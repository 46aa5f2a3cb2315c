FROM golang:1.27-alpine AS build
WORKDIR /app
COPY go.mod go.sum ./
RUN go mod download
COPY *.go schema.sql ./
RUN go build -o installed/ .

FROM alpine:3.21
WORKDIR /app
COPY --from=build /app/installed installed
