/**
 * All commands, in the order in which the help lists them. Each is loaded when it is called, because loading all of
 * them takes long.
 */
import type { Command, LightCommand } from './command.ts';

export const commandLoaders: Readonly<Record<string, () => Promise<Command | LightCommand>>> = {
  test: async () => (await import('./commands/test.ts')).testCommand,
  explore: async () => (await import('./commands/explore.ts')).exploreCommand,
  init: async () => (await import('./commands/init.ts')).initCommand,
  replay: async () => (await import('./commands/replay.ts')).replayCommand,
  shrink: async () => (await import('./commands/shrink.ts')).shrinkCommand,
  check: async () => (await import('./commands/check.ts')).checkCommand,
  compare: async () => (await import('./commands/compare.ts')).compareCommand,
  bugs: async () => (await import('./commands/bugs.ts')).bugsCommand,
  report: async () => (await import('./commands/report.ts')).reportCommand,
  serve: async () => (await import('./commands/serve.ts')).serveCommand,
  list: async () => (await import('./commands/list.ts')).listCommand,
  recover: async () => (await import('./commands/recover.ts')).recoverCommand,
  doctor: async () => (await import('./commands/doctor.ts')).doctorCommand,
  completion: async () => (await import('./commands/completion.ts')).completionCommand,
};
