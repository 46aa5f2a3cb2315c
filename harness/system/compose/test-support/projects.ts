/** Compose projects that are easy to misread. The first file of each is the one that a target would name. */

const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`;

export const projects: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'an override that adds to lists and mappings, and replaces commands': {
    'docker-compose.yml': `services:
      db: { image: a }
      cache: { image: a }
      api:
        build: ./api
        entrypoint: [tini, --]
        command: [serve, --fast]
        environment: [A=1, B=2=3, C=4]
        ports: ['8000:80']
        volumes: ['./one:/data', './two:/other']
        depends_on: [db]
        healthcheck: { test: [CMD, probe, old], interval: 1s }`,
    'docker-compose.override.yml': `services:
      api:
        build: { target: dev }
        command: serve --slow "two words"
        environment: { A: 9, D: true, C: }
        ports: ['8001:81']
        volumes: ['./three:/data']
        depends_on: { cache: { condition: service_healthy } }
        healthcheck: { test: probe new }
      extra: { image: b }`,
  },
  'the tags !reset and !override': {
    'compose.yaml': `services:
      api: { image: a, ports: ['1:1'], expose: [2], command: old, environment: { A: 1, B: 2 }, restart: always }
      debug: { image: a }`,
    'compose.override.yaml': lines(
      'services:',
      '  debug: !reset null',
      '  api:',
      '    ports: !override ["3:3"]',
      '    expose: !reset []',
      '    restart: !reset',
      '    environment:',
      '      A: !reset null',
    ),
  },
  'COMPOSE_FILE, which leaves out the override': {
    'base.yaml': 'services: { api: { image: a, command: base } }',
    '.env': lines('COMPOSE_PATH_SEPARATOR=,', 'COMPOSE_FILE=base.yaml,ci/test.yaml'),
    'ci/test.yaml': 'services: { api: { command: test, volumes: ["./seed:/seed"] } }',
    'compose.override.yaml': 'services: { api: { command: override } }',
  },
  'quotes, comments and variables in an env_file': {
    'compose.yaml': 'services: { api: { image: a, env_file: app.env } }',
    'app.env': lines(
      '# NOT=this',
      'export PLAIN = two words  # comment',
      'HASH=pass#word',
      `SINGLE='$PLAIN \\n it\\'s' # comment`,
      'DOUBLE="$PLAIN\\n\\"\\$PLAIN\\" \\\\ # kept"',
      'LINES="one',
      'INSIDE=two"',
      'EMPTY=',
      'YAML: style',
      `NESTED=\${SEAM_NONE:-\${HASH}}`,
      'DOLLAR=a$$b',
      'PATH',
      'SEAM_NONE',
    ),
  },
  'which of several sources of a variable wins': {
    'compose.yaml': `services:
      api:
        image: a
        env_file: [one.env, two.env, { path: none.env, required: false }, { path: raw.env, format: raw }]
        environment: [OWN=own, SEAM_A, GONE, 'OUTER=$PATH']`,
    '.env': lines('SEAM_A=project', 'PATH=hidden', 'SEAM_B=$PATH'),
    'one.env': lines('SEAM_A=one', 'FIRST=1', 'OWN=file', 'GONE=file', 'SEEN=$SEAM_A $SEAM_B $OWN'),
    'two.env': lines('SECOND=$FIRST\r', 'FIRST=2\r'),
    'raw.env': lines('RAW="$FIRST" # all'),
  },
  'defaults with braces, and the name of the project': {
    'compose.yaml': `services:
      api:
        image: 'a:\${SEAM_TAG:-1}'
        environment:
          JSON: '\${SEAM_NONE:-{"a":{"b":1}}} and \${SEAM_SET}'
          EMPTY: '\${SEAM_NONE:-{}}'
          NESTED: '\${SEAM_NONE:-\${SEAM_EMPTY:-\${SEAM_SET}}}/\${SEAM_EMPTY-x}/\${SEAM_SET:+on}'
          ESCAPED: '$$SEAM_SET $\${SEAM_SET} 5$ $SEAM_SET.'
          NAME: '\${COMPOSE_PROJECT_NAME}'`,
    '.env': lines('SEAM_SET=set', 'SEAM_EMPTY='),
  },
  'profiles, and a dependency that is not required': {
    'compose.yaml': `services:
      api: { image: a, depends_on: { tracing: { condition: service_started, required: false } } }
      tracing: { image: a, profiles: [debug] }
      relay: { image: a, profiles: [other, jobs] }
      mail: { image: a, profiles: [mail], links: ['api:web'] }`,
    '.env': 'COMPOSE_PROFILES=jobs,mail',
  },
  'anchors, and mappings that are merged from several': {
    'compose.yaml': lines(
      'x-a: &a { image: a, restart: always, environment: &env { A: 1, B: no } }',
      'x-b: &b { image: b, command: from b }',
      'services:',
      '  one: { <<: [*a, *b] }',
      '  two: { <<: *a, restart: "on-failure:3", environment: { <<: *env, B: 2.5 } }',
    ),
  },
  'ports and volumes in each notation': {
    'compose.yaml': `
      volumes: { data: }
      services:
        api:
          image: a
          ports: [80, '127.0.0.1:8001-8002:82-83', '53:53/udp', { target: 84, published: '1' }, '[::1]:2:85', '22:22']
          expose: [86]
          volumes:
            - data:/var/data
            - /anonymous
            - ../up:/up/:ro
            - ~/cache:/cache
            - { type: bind, source: plain, target: /plain }
            - { type: tmpfs, target: /scratch }`,
  },
  'commands, replicas and conditions': {
    'compose.yaml': `services:
      migrate: { image: a, entrypoint: '', command: "sh -c 'echo \\"$$HOME\\" && true' a\\\\ b ''" }
      none: { image: a, scale: 0 }
      worker:
        image: a
        command: >
          work --queue a
            --verbose
        deploy: { replicas: '\${SEAM_NONE:-3}' }
        healthcheck: { test: [CMD-SHELL, 'test -e $$HOME'] }
        depends_on: { migrate: { condition: service_completed_successfully } }`,
  },
  'a file with only include, and extends': {
    'compose.yaml': 'include: [inner/compose.yaml]',
    'inner/compose.yaml': `services:
      api: { build: ., command: 'echo $$HOME', ports: ['80:80'], healthcheck: { test: 'true' } }
      worker: { extends: api, environment: { A: '$$B' } }
      off: { image: a, profiles: [debug] }`,
  },
};
