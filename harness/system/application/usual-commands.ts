/** Guesses from a project's files how it is started and migrated. The harness only suggests these commands. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { entriesOf } from '../../../drivers/volumes/entries.ts';
import { quoted } from '../../config/index.ts';
import { isSideJar } from '../compose/copies.ts';
import type { Service } from '../compose/services.ts';
import { serverIn } from './npm-scripts.ts';
import { scriptsIn, textOf } from './process.ts';

export interface UsualCommands {
  readonly start: string | undefined;
  readonly prepare: string | undefined;
  /** What must be done once before, since a run can download nothing. */
  readonly before: readonly string[];
}

interface Folder {
  readonly directory: string;
  has(name: string): boolean;
  text(name: string): string;
  list(name: string): readonly string[];
}

/** The service of a compose file that the command is to replace. */
export interface Wanted {
  readonly name: string;
  /** A framework that ignores `PORT` gets it by its own setting. */
  readonly port: number | undefined;
}

type Guess = (folder: Folder, service?: Wanted) => Partial<UsualCommands> | undefined;

const withPort = (setting: string, service?: Wanted): string => (service?.port ? ` ${setting}${service.port}` : '');

const inOrder = (...commands: readonly (string | false | undefined)[]): string | undefined =>
  commands.filter(Boolean).join(' && ') || undefined;

const ofNode: Guess = ({ directory, has }) => {
  const scripts = [...scriptsIn(directory).keys()];
  const run = (...patterns: readonly RegExp[]): string | undefined =>
    patterns.flatMap((one) => scripts.filter((name) => one.test(name))).map((name) => `npm run ${quoted(name)}`)[0];
  const prisma = `npx prisma ${has('prisma/migrations') ? 'migrate deploy' : 'db push'}`;
  const migrate = has('prisma/schema.prisma')
    ? prisma
    : run(/^(?:db:)?migrat(?:e|ions?)(?::(?:run|up|latest|deploy))?$/, /^db:push$/);
  const manager = has('pnpm-lock.yaml') ? 'pnpm' : has('yarn.lock') ? 'yarn' : 'npm';
  const start = run(/^dev$/, /^start$/, /^(?:start:dev|develop|serve|server)$/);
  return {
    start: start && serverIn(start, directory),
    prepare: inOrder(migrate, run(/^(?:db:|prisma:)?seed(?::run)?$/, /^seed:run:/)),
    before: has('node_modules') || has('../node_modules') ? [] : [`${manager} install`],
  };
};

const ofPython: Guess = ({ has, text }, service) => {
  const python = ['.venv', 'venv', '../.venv'].map((one) => `${one}/bin/python`).find(has) ?? 'python3';
  if (has('manage.py'))
    return {
      start: `${python} manage.py runserver${withPort('', service)} --noreload`,
      prepare: `${python} manage.py migrate`,
    };
  const files = ['', 'app/', 'src/'].flatMap((at) => ['main', 'app', 'wsgi', '__init__'].map((name) => at + name));
  const prepare = inOrder(has('alembic.ini') && `${python} -m alembic upgrade head`);
  for (const file of files) {
    const module = file.replace('/__init__', '').replace('/', '.');
    const [flask, source] = [`${python} -m flask --app ${module}`, text(`${file}.py`)];
    if (/\bFastAPI\(/.test(source))
      return { start: `${python} -m uvicorn ${module}:app${withPort('--port ', service)}`, prepare };
    if (/\bFlask\(/.test(source))
      return {
        start: `${flask} run${withPort('--port ', service)}`,
        prepare: has('migrations/alembic.ini') ? `${flask} db upgrade` : prepare,
      };
  }
  return undefined;
};

const portsOfJava: readonly (readonly [RegExp, string])[] = [
  [/io\.quarkus/, '-Dquarkus.http.port='],
  [/io\.micronaut/, '-Dmicronaut.server.port='],
  [/org\.springframework\.boot/, '-Dserver.port='],
];

const ofJava: Guess = ({ has, list, text }, service) => {
  const file = ['pom.xml', 'build.gradle', 'build.gradle.kts'].find(has);
  if (file === undefined) return undefined;
  const [, setting] = portsOfJava.find(([sign]) => sign.test(text(file))) ?? [];
  const java = `java${setting === undefined ? '' : withPort(setting, service)}`;
  const [folder, build] = has('pom.xml')
    ? ['target', `${has('mvnw') ? './mvnw' : 'mvn'} package -DskipTests`]
    : ['build/libs', `${has('gradlew') ? './gradlew' : 'gradle'} bootJar`];
  const jar = list(folder).find((name) => name.endsWith('.jar') && !isSideJar(name));
  return { start: `${java} -jar ${folder}/${jar ? quoted(jar) : '*.jar'}`, before: jar ? [] : [build] };
};

const ofGo: Guess = ({ has, list }, wanted) => {
  const service = wanted?.name;
  if (!has('go.mod')) return undefined;
  const programs = has('main.go') ? [] : list('cmd');
  if (service !== undefined && programs.length > 1 && programs.includes(service)) {
    const start = quoted(`bin/${service}`);
    return { start, before: [`go build -o ${start} ${quoted(`./cmd/${service}`)}`] };
  }
  const program = programs.find((name) => /serve|api|web|app/.test(name)) ?? programs[0];
  const source = program === undefined ? '.' : program.endsWith('.go') ? './cmd' : quoted(`./cmd/${program}`);
  return { start: 'bin/server', before: [`go build -o bin/server ${source}`] };
};

const ofRust: Guess = ({ text }) => {
  const name = /^name = "([\w-]+)"/m.exec(text('Cargo.toml'))?.[1];
  return { start: name && `target/debug/${name}`, before: ['cargo build'] };
};

const byFile =
  (file: string, start: string, prepare: string, setting?: string): Guess =>
  ({ has }, service) =>
    has(file) ? { start: start + (setting === undefined ? '' : withPort(setting, service)), prepare } : undefined;

/** Node.js comes last, because projects in other languages have a package.json for their assets. */
const guesses: readonly Guess[] = [
  byFile('bin/rails', 'bin/rails server', 'bin/rails db:prepare'),
  byFile('artisan', 'php artisan serve', 'php artisan migrate --force --seed', '--port='),
  byFile('mix.exs', 'mix phx.server', 'mix ecto.setup'),
  ...[ofPython, ofJava, ofGo, ofRust, ofNode],
];

/** Plain SQL files, as for golang-migrate. That tool is often only in the image, but psql comes with the server. */
export function sqlMigrationsIn(root: string, { directory, environment }: Service): string | undefined {
  const [variable] =
    Object.entries(environment).find(([name, url]) => /^\w+$/.test(name) && /^postgres(?:ql)?:\/\//.test(url)) ?? [];
  const folder = ['migrations', 'db/migrations', 'db/migration', 'database/migrations']
    .map((name) => path.join(directory, name))
    .find((one) => entriesOf(one).some(({ name }) => name.endsWith('.up.sql')));
  if (variable === undefined || folder === undefined) return undefined;
  return `ls -v ${quoted(path.relative(root, folder))}/*.up.sql | xargs -n1 psql "$${variable}" -v ON_ERROR_STOP=1 -f`;
}

/** The commands are for `root`, also where the application is in a folder below. */
export function usualCommandsIn(root: string, directory: string, service?: Wanted): UsualCommands {
  const folder: Folder = {
    directory,
    has: (name) => existsSync(path.join(directory, name)),
    text: (name) => textOf(path.join(directory, name)),
    list: (name) => entriesOf(path.join(directory, name)).map((entry) => entry.name),
  };
  const {
    start,
    prepare,
    before = [],
  } = guesses.map((guess) => guess(folder, service)).find((one) => one?.start) ?? {};
  const example = folder.list('.').find((name) => /^\.?env[.-](?:example|sample|template|dist)$/.test(name));
  const copy = example === undefined || folder.has('.env') ? [] : [`cp ${example} .env`];
  const enter = directory === root ? '' : `cd ${quoted(path.relative(root, directory))} && `;
  return {
    start: start && enter + start,
    prepare: prepare && enter + prepare,
    before: [...copy, ...before].map((command) => (enter === '' ? command : `(${enter}${command})`)),
  };
}
