import { chosenPort, type Image, optionsAfter, scriptWith, withMountedFiles } from './image.ts';

const program = { program: 'redis-server', debian: 'redis-server' };

/** Settings that name folders of the container, which are not here, or that would detach the server. */
const ofContainer = ['dir', 'logfile', 'pidfile', 'unixsocket', 'daemonize'];

/** A configuration file is copied, also because `CONFIG REWRITE` would change the user's. */
const start = `
  host=$1; data=$2; shift 2
  case \${1:--} in -*) ;; *)
    [ -e "$data/redis.conf" ] || { conf=$(sed -E '/^[[:space:]]*(${ofContainer.join('|')})[[:space:]]/d' "$1"); printf '%s\\n' "$conf" > "$data/redis.conf"; }
    shift; set -- "$data/redis.conf" "$@" ;;
  esac
  exec redis-server "$@" --bind "$host" --dir "$data" --protected-mode no`;

const optionsIn: Image['optionsIn'] = (command) => optionsAfter('redis-server', command, /^-|\.conf$/);

function withoutFolders(options: readonly string[]): readonly string[] {
  const isOfContainer = (word: string | undefined): boolean => ofContainer.some((name) => word === `--${name}`);
  return options.filter((word, index) => !isOfContainer(word) && !isOfContainer(options[index - 1]));
}

export const redis: Image = {
  program,
  port: { port: 6379, protocol: 'redis' },
  portOf: (service) =>
    chosenPort(service, /--port (\d+)/, 6379) ??
    (service.command.join(' ').includes('--sentinel') ? 26_379 : undefined),
  optionsIn,
  inScript: {
    program: 'redis-server',
    start: /docker-entrypoint\.sh|\bredis-server\b/,
    dropped: new RegExp(`--(?:${ofContainer.join('|')})\\s+(?:"[^"]*"|'[^']*'|[^\\s;&|]+)`, 'g'),
  },
  applies: (target, source) => source === undefined && target === '/data',
  start: (service, { host, dataDirectory }) => ({
    argv: scriptWith(
      program,
      start,
      host,
      dataDirectory,
      ...withMountedFiles(service, withoutFolders(optionsIn(service.command) ?? [])),
    ),
  }),
};
