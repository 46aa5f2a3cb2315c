# For an example's scripts to source: starts a PostgreSQL of their own, with the empty database `app`, until they exit.
# It listens on a free port of loopback, which psql and pg_dump find in PGHOST, PGPORT and PGUSER.
# `scratch` is a folder that goes with it. Needs PostgreSQL's programs, on the PATH or where Debian puts them.
for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
free_port() { node -e "const s = net.createServer().listen(0, '127.0.0.1', () => { console.log(String(s.address().port)); s.close(); })"; }
scratch=$(mktemp -d)
export PGHOST=127.0.0.1 PGUSER=postgres PGDATABASE=app PGPORT
PGPORT=$(free_port)

# PostgreSQL and Gitea refuse to run as root.
unprivileged=(env)
if [ "$(id -u)" = 0 ]; then
  chown nobody "$scratch"
  unprivileged=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
fi
trap '"${unprivileged[@]}" pg_ctl -s -D "$scratch/data" -m immediate stop || true; rm -rf "$scratch"' EXIT
"${unprivileged[@]}" initdb -N -E UTF8 -D "$scratch/data" -U postgres -A trust >/dev/null
"${unprivileged[@]}" pg_ctl -s -w -D "$scratch/data" -l "$scratch/log" -o "-F -h 127.0.0.1 -k '$scratch'" start
createdb app
