# A streaming replica of `db`.
bin=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1) data=$DATA_DIR/replica
export PGPASSWORD=secret
until [ -f "$data/standby.signal" ]; do
  rm -rf "$data"
  "$bin/pg_basebackup" -h db -U app -D "$data" -R -c fast -N || sleep 1
done
chmod 700 "$data"
exec "$bin/postgres" -D "$data" -h 0.0.0.0 -p 5432 -k '' -c wal_retrieve_retry_interval=200ms
