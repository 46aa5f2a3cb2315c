services:
  api:
    build: .
    command: java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp classes shop.Api
    expose: [8080]
