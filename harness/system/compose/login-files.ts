/** The images of databases take each part of their login also from a file, as with `POSTGRES_PASSWORD_FILE`. */
import { FileTooLargeError, readUserBytes } from '../../../core/util/user-file.ts';
import { type Service, sourceOf } from './services.ts';

const ofLogin =
  /^(?:POSTGRES|MYSQL|MARIADB|MONGO_INITDB|REDIS)_(?:ROOT_)?(?:USER|USERNAME|PASSWORD|DB|DATABASE)(?=_FILE$)/;

/** Replaces each such variable as their entrypoints do, if its file is a secret, a config or in a bind mount. */
export function withLoginFiles(service: Service): Service {
  const variables = Object.entries(service.environment).flatMap(([variable, value]): [string, string][] => {
    const name = ofLogin.exec(variable)?.[0];
    const content = name === undefined || service.environment[name] ? undefined : contentOf(service, value);
    return name === undefined || content === undefined ? [] : [[name, content.replace(/\n+$/, '')]];
  });
  const others = Object.entries(service.environment).filter(
    ([one]) => !variables.some(([name]) => one === `${name}_FILE`),
  );
  return { ...service, environment: Object.fromEntries([...others, ...variables]) };
}

function contentOf(service: Service, inside: string): string | undefined {
  const source = sourceOf(service, inside);
  try {
    // The store takes the bytes as they are, also a byte-order mark or a carriage return.
    return source === undefined ? service.mounts.get(inside)?.content : readUserBytes(source, 'credentials').toString();
  } catch (error) {
    if (error instanceof FileTooLargeError) throw error;
    // The engine may read what this user can't. The run then says that it can't log in.
    return undefined;
  }
}
