/** The interface of a command. To add a command, add a file to `commands/` and an entry to `commands.ts`. */
import type { Catalogue } from '../config/index.ts';
import type { Registry, RunIo } from '../runs/index.ts';

export interface Flag {
  readonly name: string;
  /** Heading in the help. */
  readonly group: string;
  readonly kind: 'switch' | 'value' | 'list';
  /** Describes the value in the help: `--time <duration>`. */
  readonly placeholder?: string;
  readonly description: string;
  readonly defaultText?: string;
}

export interface Example {
  readonly line: string;
  readonly explanation: string;
}

/** How to start the command again. */
export interface CommandAgain {
  /** Returns the whole command line, given the one of this process. */
  wrap(argv: readonly string[]): readonly string[];
  /** In addition to the environment of this process. */
  readonly environment: Readonly<Record<string, string>>;
}

/** What the command says about itself, as plain data. */
export interface Known {
  readonly commands: readonly CommandDescription[];
  /** The names of everything in the registry, and of the seeded bugs. */
  readonly catalogue: Catalogue;
  /** What `harness check` takes for `--model` and `--format`. */
  readonly models: readonly string[];
  readonly formats: readonly string[];
  /** Workloads whose histories a model can judge. */
  readonly linearizableWorkloads: readonly string[];
  /** Shell → the script that makes it complete command lines. */
  readonly completionScripts: Readonly<Record<'bash' | 'zsh' | 'fish', string>>;
}

/** What a command may use from outside without the registry, which takes long to load. */
export interface LightContext {
  readonly io: RunIo;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
  readonly known: Known;
  readonly loadRegistry: () => Promise<Registry>;
}

export interface RegistryContext extends LightContext {
  /** Called if the flags describe the system, and no target file does. */
  readonly onDiscovery?: () => void;
  readonly registry: Registry;
}

/** Everything that a command may use from outside. */
export interface CommandContext extends RegistryContext {
  /**
   * Runs this command again, in a process of its own, and resolves with its exit code. From now on that one handles
   * signals.
   */
  readonly runAgain: (how: CommandAgain) => Promise<number>;
  readonly loadCatalogue: () => Promise<Catalogue>;
}

/**
 * Arguments as yargs parsed them, by the name of the flag or positional. A flag that was given several times has an
 * array.
 */
export type Arguments = Readonly<Record<string, unknown>>;

export interface CommandDescription {
  readonly name: string;
  /** Positionals as yargs writes them: `<required>`, `[optional]`. */
  readonly positionals: string;
  /** The words after `--` are its argument `command`. */
  readonly takesCommand?: true;
  /** One sentence. */
  readonly summary: string;
  readonly flags: readonly Flag[];
  /** The names of the flags that `-h` shows, in its order. Without them, `-h` is the same as `--help`. */
  readonly mainFlags?: readonly string[];
  readonly examples: readonly Example[];
  /** The command starts nodes. After an interruption it must heal their faults and stop them before it ends. */
  readonly ownsNodes?: true;
}

export interface Command extends CommandDescription {
  run(args: Arguments, context: CommandContext): Promise<number>;
}

/** A command that answers sooner, because it usually needs no registry. */
export interface LightCommand extends CommandDescription {
  readonly isLight: true;
  run(args: Arguments, context: LightContext): Promise<number>;
}
