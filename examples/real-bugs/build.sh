#!/bin/sh
# Builds the five applications into installed/. It needs Go, a JDK, Maven and npm.
set -eu
cd "$(dirname "$0")"
go build -o installed/ ./libpq ./go-redis
go build -o installed/mysql-1.3.0 ./mysql
go build -o installed/mysql-1.9.3 -modfile mysql/repaired.mod ./mysql
mvn --quiet --batch-mode dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=installed
javac -cp 'installed/*' -d installed okhttp/Gateway.java
npm install --prefix installed --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact knex@3.3.0 pg@8.23.1
