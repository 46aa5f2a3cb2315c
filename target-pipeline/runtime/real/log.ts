/**
 * Writes the log as JSON lines, with pino:
 * `{"level":"warn","time":1700000000000,"node":"replica-2","event":"fence.rejected",…}`.
 */
import { destination, pino } from 'pino';
import type { Clock, LogFields, Logger } from '../port.ts';

export interface LogDestination {
  write(line: string): void;
}

/** Lines are written synchronously, so that none is lost when the node is killed. Checkers rely on them. */
export function createLogger(
  node: string,
  clock: Clock,
  output: LogDestination = destination({ dest: 1, sync: true }),
): Logger {
  const logger = pino(
    {
      base: { node },
      timestamp: () => `,"time":${clock.wallMs()}`,
      formatters: { level: (level) => ({ level }) },
    },
    output,
  );
  return {
    info: (event, fields?: LogFields) => logger.info({ event, ...fields }),
    warn: (event, fields?: LogFields) => logger.warn({ event, ...fields }),
    error: (event, fields?: LogFields) => logger.error({ event, ...fields }),
  };
}
