/** Runs commands inside a container. */
import type Docker from 'dockerode';
import { unframe } from './evidence.ts';

/** By default as the container's own user. */
export async function runCommand(
  container: Docker.Container,
  command: readonly string[],
  user = '',
): Promise<{ readonly exitCode: number | null; readonly output: string }> {
  const exec = await container.exec({
    Cmd: [...command],
    User: user,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: false, stdin: false });
  const framed: Buffer[] = [];
  for await (const bytes of stream) framed.push(bytes as Buffer);
  const output = unframe(Buffer.concat(framed)).toString('utf8').trim();
  return { exitCode: (await exec.inspect()).ExitCode, output };
}

/** As root. Resolves with its output; rejects when its exit code isn't 0. */
export async function runScript(container: Docker.Container, script: string): Promise<string> {
  const { exitCode, output } = await runCommand(container, ['sh', '-c', script], 'root');
  if (exitCode !== 0) throw new Error(`the script ended with ${exitCode}: ${output}`);
  return output;
}
