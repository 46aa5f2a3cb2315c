import { type Image, optionsAfter, scriptWith } from './image.ts';

/** Debian's program of the same name in PATH only starts this one as the user `rabbitmq`. */
const program = { program: 'rabbitmq-server', folders: '/usr/lib/rabbitmq/bin', debian: 'rabbitmq-server' };

/** The broker would start `epmd` as a daemon, which outlives it. */
const start = `
  echo 'loopback_users = none' > "$HOME/rabbitmq.conf"
  echo '[].' > "$RABBITMQ_ENABLED_PLUGINS_FILE"
  epmd &
  exec rabbitmq-server`;

export const rabbitmq: Image = {
  program,
  port: { port: 5672, protocol: 'amqp' },
  optionsIn: (command) => optionsAfter('rabbitmq-server', command),
  inScript: { program: 'rabbitmq-server', start: /docker-entrypoint\.sh|\brabbitmq-server\b/ },
  applies: (target, source) => source === undefined && target.startsWith('/var/'),
  start: ({ environment }, { dataDirectory }) => ({
    argv: scriptWith(program, start),
    env: {
      ...environment,
      HOME: dataDirectory,
      RABBITMQ_NODENAME: 'rabbit@localhost',
      RABBITMQ_CONF_ENV_FILE: `${dataDirectory}/rabbitmq-env.conf`,
      RABBITMQ_CONFIG_FILE: `${dataDirectory}/rabbitmq.conf`,
      RABBITMQ_ENABLED_PLUGINS_FILE: `${dataDirectory}/plugins`,
      RABBITMQ_MNESIA_BASE: `${dataDirectory}/data`,
      RABBITMQ_LOG_BASE: `${dataDirectory}/log`,
      RABBITMQ_LOGS: '-',
      // Idle threads of Erlang spin, and take the CPU from other nodes.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+sbwt none +sbwtdcpu none +sbwtdio none',
    },
  }),
};
