import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { StartOptions } from '../definition.ts';
import type { NodePlacement } from '../target.ts';
import { exposedPortOf, startInComposeFile, startInDockerfile } from './from-dockerfile.ts';
import { compose } from './index.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';

const root = mkdtempSync(path.join(tmpdir(), 'seamproof-dockerfile-'));
afterAll(() => rmSync(root, { recursive: true }));
for (const name of ['package.json', 'main.js', 'api/server.js', 'dist/built.js', 'docker/entry.sh', 'tools/tool']) {
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), '', { mode: /entry|tool/.test(name) ? 0o755 : 0o644 });
}
const file = path.join(root, 'compose.yaml');

/** ` | ` stands for a line end. */
function serviceOf(dockerfile: string, keys = 'build: .'): Service {
  writeFileSync(path.join(root, 'Dockerfile'), dockerfile.replaceAll(' | ', '\n'));
  writeFileSync(file, `services: { api: { ${keys} } }`);
  return openProject(file).read({}).started[0] as Service;
}

function startOf(dockerfile: string, keys?: string): string | undefined {
  const start = startInDockerfile(serviceOf(dockerfile, keys));
  return start && (start.obstacle ?? `${start.directory}: ${start.command.join(' ')}`.replaceAll(root, '~'));
}

const app = 'FROM node AS base | WORKDIR /app | COPY . .';

describe('the command of a Dockerfile', () => {
  it.each([
    [`${app} | CMD ["node", "main.js"]`, '~: node main.js'],
    [`${app} | cmd exec node \\ | # a comment |  /app/main.js`, '~: node ~/main.js'],
    [`${app} | CMD node /app/main.js --port $PORT`, "~: sh -c node '~/main.js' --port $PORT"],
    [`${app} | ENTRYPOINT ["/sbin/tini", "-g", "--", "/usr/local/bin/node"] | CMD ["main.js"]`, '~: node main.js'],
    [`${app} | ENTRYPOINT node main.js | CMD ["unused"]`, '~: node main.js'],
    [`${app} | CMD ["old"] | FROM base | ENTRYPOINT ["node"]`, '~: node'],
    [`${app} | CMD ["node", "main.js"] | FROM Base AS last | WORKDIR api`, '~/api: node main.js'],
    [`${app} | CMD ["node"] | RUN cat <<END | CMD ["other"] | END`, '~: node'],
    [`${app} | CMD ["node"] | RUN cat << EOF | CMD ["other"] | EOF`, '~: node'],
    [`${app} | RUN cat <<END-SQL | ENTRYPOINT ["other"] | END-SQL | CMD ["node"]`, '~: node'],
    [`${app} | RUN echo "cat <<EOF x" | CMD ["node"] | RUN cat <<EOF | EOF`, '~: node'],
    [`${app} | CMD ["node"] | RUN cat 3<<'A B' <<-"C" | A B | CMD ["other"] | \tC | WORKDIR api`, '~/api: node'],
    [`${app} | CMD ["node"] | ONBUILD RUN <<EOF |   EOF | CMD ["other"] | EOF`, '~: node'],
    [`${app} | RUN echo $((1 << 2)) <<<EOF | CMD ["node"]`, '~: node'],
    [`${app} | CMD dumb-init node main.js -- --port 3000`, '~: node main.js -- --port 3000'],
    [`${app} | CMD ["dumb-init", "--rewrite", "15:2", "-c", "node", "-r", "a"]`, '~: node -r a'],
    [`${app} | CMD ["tini", "-sp", "SIGTERM", "--", "node", "--", "main.js"]`, '~: node -- main.js'],
    [`${app} | FROM node | WORKDIR /srv | COPY --from=base /app/dist . | CMD node built.js`, '~/dist: node built.js'],
    ['FROM node | WORKDIR /app | COPY package*.json ./ | COPY api/ ./ | CMD node server.js', '~: node ~/api/server.js'],
    [`${app} | COPY --chmod=755 docker/*.sh /usr/local/bin/ | CMD ["entry.sh", "api"]`, '~: ~/docker/entry.sh api'],
    [`${app} | ENV PATH=/app/tools:$PATH | CMD ["tool"]`, '~: ~/tools/tool'],
    ['FROM node | WORKDIR /app | COPY * ./ | CMD node main.js 0.0.0.0', '~: node main.js 0.0.0.0'],
    [`${app} | CMD ["node"] | FROM node`, undefined],
  ])('runs with the files of this machine: %s', (dockerfile, start) => {
    expect(startOf(dockerfile)).toBe(start);
  });

  it.each([
    ['build: { context: ., target: base }', '~: node main.js'],
    ['build: ., command: worker', '~: node worker'],
    ['build: ., working_dir: /app/api', '~/api: node last'],
    ["build: ., volumes: ['./dist:/app'], command: /app/built.js", '~: node ~/dist/built.js'],
    ['build: ., command: node other.js', undefined],
    ['build: ., entrypoint: node', undefined],
    ['image: api', undefined],
  ])('gives way to the compose file: %s', (keys, start) => {
    expect(startOf(`${app} | ENTRYPOINT ["node"] | CMD ["main.js"] | FROM base | CMD ["last"]`, keys)).toBe(start);
  });

  it.each([
    [
      `${app} | RUN go build -o /out/api | FROM scratch | COPY --from=0 /out/api /api | CMD ["/api"]`,
      'needs /api, which',
    ],
    [`${app} | CMD ["node", "/app/build/main.js"]`, 'needs /app/build/main.js, which is not on this machine'],
    [`${app} | CMD ["main.js"]`, 'needs main.js, which is no program'],
    ['FROM server | COPY main.js /etc/server/ | CMD ["node"]', "with none of the project's files"],
  ])('is refused with the line to add: %s', (dockerfile, reason) => {
    serviceOf(dockerfile);
    expect(compose(file).services({}).checkAsProcesses).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(reason),
        advice: expect.stringContaining("commands: { api: 'exec …' }"),
      }),
    );
  });

  it.each([
    [`${app} | CMD ["not-installed", "main:app"]`, /^install not-installed or put it on your PATH/],
    [`${app} | CMD ["node", "/app/build/main.js"]`, /^build api here/],
    [`${app} | FROM a | COPY --from=0 /app/server /server | CMD ["/server"]`, /^build api here/],
    [`${app} | FROM a | COPY --from=0 /out/api /api | CMD ["/api"]`, /^build api into \S+\/bin;/],
    [`${app} | FROM a | COPY --from=0 /out/api /usr/local/bin/my-api | CMD ["my-api"]`, /^build api into \S+\/bin;/],
    [`FROM a | COPY --from=other/image /out/api /api | CMD ["/api"]`, /^--driver docker/],
  ])('is refused with a remedy first, if there is one that would help: %s', (dockerfile, advice) => {
    serviceOf(dockerfile);
    expect(compose(file).services({}).checkAsProcesses).toThrow(
      expect.objectContaining({ advice: expect.stringMatching(advice) }),
    );
  });

  it.each([
    ['/tool', '/tool', '~: ~/tools/tool'],
    ['/usr/local/bin/', 'tool', '~: ~/tools/tool'],
    ['/env', '/env', 'needs /env, which is no program on this machine'],
  ])('finds what a stage builds on the PATH, but only within the project: %s', (target, program, start) => {
    const dockerfile = `${app} | FROM a | COPY --from=0 /out/${path.basename(program)} ${target} | CMD ["${program}"]`;
    expect(startOf(dockerfile, `build: ., environment: ['PATH=/usr/bin:${root}/tools']`)).toBe(start);
  });

  it('gets the variables of its stage, below those of the compose file', () => {
    const dockerfile = `${app} | ENV A=1 B="two words" HOME=/srv | ENV OLD a b | ENV C=$A D='$A' LIB=/app/api:/lib | CMD node`;
    expect(startInDockerfile(serviceOf(dockerfile, 'build: ., environment: [A=own]'))?.environment).toEqual({
      A: 'own',
      B: 'two words',
      OLD: 'a b',
      C: '1',
      D: '$A',
      LIB: `${root}/api:/lib`,
    });
  });
});

describe('what an earlier stage builds', () => {
  const write = (name: string, mode = 0o644): void => {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), '', { mode });
  };
  const ofJar = (folder: string, jar: string): string =>
    `FROM maven AS build | WORKDIR /src | COPY ${folder}/pom.xml . | RUN mvn dependency:go-offline | COPY ${folder}/src src | ` +
    `RUN --mount=type=cache,target=/m2 apt-get install git && mvn -q package | ` +
    `FROM jre | WORKDIR /app | COPY --from=build /src/target/${jar} app.jar | CMD ["node", "-jar", "app.jar"]`;
  const ofGo = (output: string): string =>
    `FROM go AS b | ARG NAME=relay | WORKDIR /src | COPY . . | RUN CGO_ENABLED=0 go build -o ${output} ./cmd/$NAME | ` +
    `RUN go build -o /out/other ./cmd/other | FROM scratch | COPY --from=b ${output} /run | CMD ["/run"]`;
  const buildOf = (dockerfile: string): string | undefined =>
    startInDockerfile(serviceOf(dockerfile))?.build?.replace(path.relative('.', root), '~').replaceAll(root, '~');
  for (const name of ['new/pom.xml', 'shop/pom.xml', 'shop/target/shop.jar', 'shop/target/shop-plain.jar']) write(name);
  write('shop/src/main/java/Shop.java');
  write('bin/built', 0o755);

  it.each([
    [ofJar('shop', 'shop.jar'), '~/shop/target: node -jar ~/shop/target/shop.jar'],
    [ofJar('shop', '*.jar'), '~/shop/target: node -jar ~/shop/target/shop.jar'],
    [ofGo('/out/built'), '~: ~/bin/built'],
  ])('starts from the same build in the project: %s', (dockerfile, start) => {
    expect(startOf(dockerfile)).toBe(start);
  });

  it.each([
    [ofJar('new', 'shop.jar'), '(cd ~/new && mvn -q package)'],
    [ofJar('new', '*.jar'), '(cd ~/new && mvn -q package)'],
    [ofGo('/out/relay'), '(cd ~ && CGO_ENABLED=0 go build -o ~/bin/relay ./cmd/relay)'],
    [ofGo('/src/relay'), '(cd ~ && CGO_ENABLED=0 go build -o ~/relay ./cmd/relay)'],
  ])('is asked for with only the command that builds it: %s', (dockerfile, build) => {
    expect(buildOf(dockerfile)).toBe(build);
    expect(compose(file).services({}).checkAsProcesses).toThrow(
      expect.objectContaining({ advice: expect.stringMatching(/^build it first: /) }),
    );
  });

  it('is doubted if a source has changed since, whatever date the jar has', () => {
    serviceOf(ofJar('shop', 'shop.jar'));
    const notes = (): readonly string[] | undefined => compose(file).services({}).outdatedBuilds?.();
    utimesSync(path.join(root, 'shop/target/shop.jar'), 0, 0);
    expect(notes()).toEqual([]);
    const later = new Date(Date.now() + 60_000);
    utimesSync(path.join(root, 'shop/src/main/java/Shop.java'), later, later);
    expect(notes()).toEqual([expect.stringContaining('Shop.java has changed since the build of api')]);
  });
});

describe('the command of a compose file', () => {
  const mounted = "image: node, working_dir: /app, volumes: ['./api:/app']";
  it.each([
    [app, 'build: ., command: node /app/main.js /app/new.log', '~: node ~/main.js /app/new.log'],
    [app, 'build: ., command: /app/tools/tool', '~: ~/tools/tool'],
    [app, 'build: ., command: /bin/sh -c "cd /app/api && node"', "~: /bin/sh -c cd '~/api' && node"],
    ['FROM node | WORKDIR /app | COPY api .', 'build: ., command: node server.js', '~/api: node server.js'],
    ['', `${mounted}, command: node server.js dist`, '~/api: node server.js dist'],
    ['', `${mounted}, command: node main.js`, '~: node main.js'],
    [
      'FROM a | WORKDIR /app | COPY main.js ./ | FROM a | WORKDIR /app | COPY --from=0 /app/bin bin',
      'build: ., command: bin/api',
      '~: bin/api',
    ],
    ['', 'image: node, command: node main.js', '~: node main.js'],
  ])('finds the files that it has in the container: %s, %s', (dockerfile, keys, start) => {
    const { directory, command } = startInComposeFile(serviceOf(dockerfile, keys));
    expect(`${directory}: ${command.join(' ')}`.replaceAll(root, '~')).toBe(start);
  });

  it('starts in its mounted working directory, with no note, unless the target gives the command', () => {
    serviceOf('', `${mounted}, command: node server.js`);
    const folderOf = ({ start }: ReturnType<typeof compose>): string | undefined =>
      start({ name: 'api', role: 'api' }, {} as NodePlacement, { targetOptions: {} } as StartOptions).argv.at(-1);
    expect(compose(file).services({}).checkAsProcesses()).toEqual([]);
    expect(folderOf(compose(file))).toBe(path.join(root, 'api'));
    expect(folderOf(compose(file, { commands: { api: 'exec node' } }))).toBe(root);
  });
});

describe('the port of a Dockerfile', () => {
  const dockerfile = 'ARG P=81 | FROM a AS a | ARG P | ENV PORT=$P MODE=x | EXPOSE 53/udp $PORT/tcp 9 | FROM a';
  it.each([
    ['build: .', 81],
    ['build: { context: ., args: [P=82] }', 82],
    ["build: { dockerfile_inline: 'FROM a' }", undefined],
    ['build: { dockerfile_inline: "FROM a\\nEXPOSE 9229 3000" }', 3000],
    ['build: { dockerfile_inline: "FROM a\\nEXPOSE 5005" }', 5005],
    ['build: { dockerfile: missing }', undefined],
    ['build: ., expose: [80]', undefined],
  ])('counts if the compose file lists none: %s', (keys, port) => {
    expect(exposedPortOf(serviceOf(dockerfile, keys))).toBe(port);
  });

  it('is no port that a worker must open, and brings only its own variable to another command', () => {
    serviceOf(dockerfile, 'build: ., command: node');
    const { ports, start } = compose(file);
    const placement = { dataDirectory: '/data' } as NodePlacement;
    const { env } = start({ name: 'api', role: 'api' }, placement, { targetOptions: {} } as StartOptions);
    expect([ports, env]).toEqual([{}, { DATA_DIR: '/data', PORT: '81', npm_config_update_notifier: 'false' }]);
  });
});
