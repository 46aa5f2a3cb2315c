#!/usr/bin/env bash
# Installs the queues and their clients in installed/. It needs npm, Python, Go, Maven and micromamba.
set -euo pipefail
umask 022 # Under root, nodes run as nobody.
cd "$(dirname "$0")"
mkdir -p installed
npm install --prefix installed --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact \
  @aws-sdk/client-sqs@3.1193.0 amqplib@2.4.4 bullmq@6.9.0 graphile-worker@0.17.3 ioredis@6.2.0 nats@2.29.3 pg@8.23.1
/usr/bin/python3 -m venv installed/python
installed/python/bin/pip install --quiet --disable-pip-version-check --only-binary :all: \
  celery==5.7.0 kombu==5.7.0 packaging==26.4 redis==8.2.1 confluent-kafka==2.16.2 'psycopg[binary]==3.3.11' \
  temporalio==1.38.0 moto==5.2.7 flask==3.1.2 flask-cors==6.0.1 boto3==1.45.11 nats-py==2.17.0
(cd asynq && go build -o ../installed/ .)
[ -d ../kafka/installed ] || (cd ../kafka && sh -c "$(node -p "require('./setups.json').fetch")")
[ -d installed/temporal ] ||
  micromamba create --quiet --yes --prefix "$PWD/installed/temporal" --channel conda-forge temporalio-cli=1.7.0
