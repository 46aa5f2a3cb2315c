#!/usr/bin/env bash
# Makes the images of the tests from this machine's programs, so that no registry is needed. All share one layer.
set -euo pipefail
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
work=$state/images
mkdir -p "$work"/root/{app,busybox,etc,tmp,usr/{bin,lib,lib64}}
cd "$work/root"
chmod 1777 tmp
ln -s usr/{bin,lib,lib64} .

for program in busybox sh node nft ip ss perl etcd /usr/bin/python3; do cp "$(command -v $program)" usr/bin; done
for applet in $(busybox --list); do ln -s /usr/bin/busybox "busybox/$applet"; done
cp --archive --parents /usr/lib/{erlang,rabbitmq,postgresql,python3.*} /usr/share/{postgresql,zoneinfo} \
  /usr/lib/python3/dist-packages/{pika,psycopg2} .
cp --dereference --parents --remove-destination /usr/share/postgresql/*/timezonesets/* .
rm -rf usr/lib/postgresql/*/lib/{llvmjit*,bitcode}
find usr -type f \( -name '*.so' -o -executable \) -print0 | { xargs -0 ldd 2>/dev/null || true; } |
  awk '{ for (at = 1; at <= NF; at++) if ($at ~ /^\//) print $at }' | sort -u |
  # An image has no cache of the linker, so a library from any other folder goes where the linker looks by itself.
  while read -r library; do
    case $library in
      /lib* | /usr/lib*) cp --dereference --parents "$library" . ;;
      *) cp --dereference "$library" usr/lib ;;
    esac
  done
cp "$scripts"/../../examples/order-service/*.py app
printf '%s\n' root:x:0:0::/:/bin/sh service:x:999:999::/tmp:/bin/sh >etc/passwd

# These two read the same variables and folders as the official images.
cat >app/postgres <<'END'
export PATH="$(echo /usr/lib/postgresql/*/bin):$PATH" PGUSER="$POSTGRES_USER"
if [ ! -d "$PGDATA" ]; then
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb -U "$PGUSER" -E UTF8 --no-sync --pwfile /tmp/password
  echo 'host all all all md5' >>"$PGDATA/pg_hba.conf"
  pg_ctl -o "-k /tmp -h ''" start
  createdb -h /tmp
  psql -h /tmp -f /docker-entrypoint-initdb.d/*.sql
  pg_ctl stop
fi
exec postgres -k /tmp -h '*' -c jit=off
END
cat >app/rabbitmq <<'END'
export PATH="/usr/lib/erlang/bin:$PATH" HOME=/tmp RABBITMQ_LOGS=- RABBITMQ_LOG_BASE=/tmp
export RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=/tmp/plugins
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+sbwt none +sbwtdcpu none +sbwtdio none'
echo 'loopback_users = none' >/tmp/rabbitmq.conf
exec /usr/lib/rabbitmq/bin/rabbitmq-server
END

chmod -R a+rX .
cd "$work"
tar -C root -cf layer.tar .
layer=$(sha256sum <layer.tar)
entries=()
image() {
  cat >"$1.json" <<END
{ "os": "linux", "architecture": "$(dpkg --print-architecture)",
  "config": { "Env": ["PATH=/usr/bin:/busybox"], "WorkingDir": "/app", "User": "999:999", "Cmd": $2 },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:${layer%% *}"] } }
END
  entries+=("{ \"RepoTags\": [\"localhost/$1:1\"], \"Config\": \"$1.json\", \"Layers\": [\"layer.tar\"] }")
}
image seamproof-agent '["sleep", "2147483647"]'
image order-service '["python3"]'
image etcd '["etcd"]'
image postgres '["sh", "-e", "postgres"]'
image rabbitmq '["sh", "-e", "rabbitmq"]'
(IFS=, && echo "[${entries[*]}]") >manifest.json
tar -cf "$state/images.tar" -- *.json layer.tar
rm -rf "$work"
