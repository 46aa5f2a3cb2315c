/** The services in Go and Java, whose lines come from thread dumps. They say in a comment what a line sends. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { type Flags, type Project, projectOf } from './project.ts';

export async function built(service: 'lines-go' | 'lines-java', env: Record<string, string> = {}): Promise<Project> {
  const project = await projectOf(service);
  const run = execa({ cwd: project.file('.'), env });
  await (service === 'lines-go'
    ? run('go', ['build', '-ldflags=-s -w', '-o', 'api', '.'])
    : run('javac', ['-d', 'classes', 'Api.java']));
  return project;
}

export const atCharge: Flags = { only: ['lost-response api>pay.example POST /charges'], failFast: true };

/** As a finding prints it. */
export function lineOfCharge(project: Project, file: string): string {
  const lines = readFileSync(project.file(file), 'utf8').split('\n');
  return `${file}:${lines.findIndex((line) => line.endsWith('// sends charges')) + 1}  POST /charges`;
}
