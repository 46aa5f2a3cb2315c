/** Each way to choose the files of one project, with each source of its variables and of its profiles. */

type Texts = Readonly<Record<string, string>>;

interface Layout {
  /** The file that a target would name. */
  readonly first: string;
  readonly inShell?: Texts;
  /** A line for the env files of the working directory. */
  readonly inFile?: string;
  readonly flags?: readonly string[];
}

const layouts: Readonly<Record<string, Layout>> = {
  'the usual file and its override': { first: 'compose.yaml' },
  'COMPOSE_FILE in an env file, in a subfolder': { first: 'docker/compose.yaml', inFile: 'docker/compose.yaml' },
  'COMPOSE_FILE in an env file, in two folders': {
    first: 'docker/compose.yaml',
    inFile: 'docker/compose.yaml:compose.override.yaml',
  },
  'COMPOSE_FILE in an env file, with include': { first: 'docker/outer.yaml', inFile: 'docker/outer.yaml' },
  'COMPOSE_FILE in the shell': { first: 'docker/compose.yaml', inShell: { COMPOSE_FILE: 'docker/compose.yaml' } },
  'a file that only the target names': { first: 'docker/outer.yaml', flags: ['--file', 'docker/outer.yaml'] },
};

const sources: Readonly<Record<string, { readonly inShell?: Texts; readonly inner?: true }>> = {
  '.env': {},
  'a second .env in the subfolder': { inner: true },
  'the shell': { inShell: { SEAM_A: 'shell', SEAM_C: '' }, inner: true },
  COMPOSE_ENV_FILES: { inShell: { COMPOSE_ENV_FILES: 'one.env,env/two.env' }, inner: true },
  COMPOSE_DISABLE_ENV_FILE: { inShell: { COMPOSE_DISABLE_ENV_FILE: 'true' }, inner: true },
};

const profiles: Readonly<Record<string, Texts>> = {
  'the env files': {},
  'the shell': { COMPOSE_PROFILES: 'inner, two' },
  'nowhere, as the shell says': { COMPOSE_PROFILES: '' },
};

const stack = `services:
  api:
    image: a
    environment: { A: '\${SEAM_A-none}', B: '\${SEAM_B-none}', C: '\${SEAM_C-none}', SEAM_D:, NAME: $COMPOSE_PROJECT_NAME }
    volumes: ['./seed:/seed']
  root: { image: a, profiles: [root] }
  inner: { image: a, profiles: [inner] }
  two: { image: a, profiles: [two] }`;

function filesOf({ inFile }: Layout, hasInner: boolean): Texts {
  const chosen = inFile === undefined ? '' : `COMPOSE_FILE=${inFile}\n`;
  return {
    'compose.yaml': stack,
    'compose.override.yaml': "services: { api: { command: 'echo $SEAM_B', volumes: ['./more:/more'] } }",
    'docker/compose.yaml': stack.replace('image: a', 'image: b'),
    'docker/outer.yaml': 'include: [compose.yaml]',
    '.env': `${chosen}SEAM_A=root\nSEAM_B=root-$SEAM_A\nCOMPOSE_PROFILES=root`,
    'one.env': `${chosen}SEAM_A=one\nSEAM_B=one\nCOMPOSE_PROFILES=root`,
    'env/two.env': 'SEAM_B=two-$SEAM_A-$SEAM_B\nCOMPOSE_PROFILES=two',
    ...(hasInner && { 'docker/.env': 'SEAM_B=inner\nSEAM_C=inner\nSEAM_D=$SEAM_A-$SEAM_B\nCOMPOSE_PROFILES=inner' }),
  };
}

export const matrix = Object.entries(layouts).flatMap(([ofFiles, layout]) =>
  Object.entries(sources)
    // Nothing would name the files.
    .filter(([ofVariables]) => ofVariables !== 'COMPOSE_DISABLE_ENV_FILE' || layout.inFile === undefined)
    .flatMap(([ofVariables, { inShell, inner = false }]) =>
      Object.entries(profiles).map(([ofProfiles, variables]) => ({
        title: `${ofFiles}; variables from ${ofVariables}; profiles from ${ofProfiles}`,
        files: filesOf(layout, inner),
        variables: { ...layout.inShell, ...inShell, ...variables },
        first: layout.first,
        flags: layout.flags,
      })),
    ),
);
