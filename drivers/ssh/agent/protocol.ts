/**
 * The protocol between the harness and its agent on a host: one JSON document a line. The harness sends requests, and
 * the agent sends a response with the same id. The agent also reports when a node has exited, without a request.
 */
import { z } from 'zod';

/**
 * The first output of each program that the harness starts on a host. What comes before it is from the start-up files
 * of the user's shell, for example a welcome in `.bashrc`. It may not end with a line feed, so the greeting begins with
 * one.
 */
export const greeting = '\nseamproof begins\n';

const nodeSpec = z.object({
  name: z.string(),
  role: z.string(),
  argv: z.array(z.string()),
  env: z.record(z.string(), z.string()),
  port: z.int(),
});

const onNode = <Verb extends string>(verb: Verb) => z.object({ verb: z.literal(verb), node: z.string() });

export const commandSchema = z.discriminatedUnion('verb', [
  z.object({ verb: z.literal('prepare'), nodes: z.array(z.object({ name: z.string(), role: z.string() })) }),
  z.object({ verb: z.literal('start'), spec: nodeSpec }),
  onNode('stop'),
  onNode('kill'),
  onNode('restart'),
  onNode('pause'),
  onNode('resume'),
  onNode('status'),
  /** Responds with the next part of the node's log, in base64. It is empty at the end. */
  onNode('read-log').extend({ offset: z.int() }),
  /** Does nothing. It shows the agent that the harness is still there. */
  z.object({ verb: z.literal('ping') }),
  z.object({ verb: z.literal('dispose') }),
]);

export const requestSchema = z.object({ id: z.int(), ask: commandSchema });

export const messageSchema = z.union([
  z.object({ id: z.int(), ok: z.literal(true), value: z.unknown().optional() }),
  z.object({ id: z.int(), ok: z.literal(false), message: z.string() }),
  z.object({ exited: z.string(), pid: z.int(), exit: z.string(), expected: z.boolean() }),
]);

export const preparedSchema = z.object({
  places: z.array(z.object({ name: z.string(), host: z.string(), port: z.int(), dataDirectory: z.string() })),
  /** The harness's address, as the host sees it. */
  harness: z.string(),
});

export const statusSchema = z.object({
  state: z.enum(['running', 'paused', 'exited', 'absent']),
  pid: z.int().exactOptional(),
  exit: z.string().exactOptional(),
});

export const logPartSchema = z.base64();

export const recoverySchema = z.object({ ended: z.int(), left: z.array(z.string()) });

export type AgentCommand = z.infer<typeof commandSchema>;
export type AgentRequest = z.infer<typeof requestSchema>;
export type AgentMessage = z.infer<typeof messageSchema>;

/**
 * If the agent receives nothing for this long, it ends all nodes. Without this limit it could take hours to notice a
 * broken connection.
 */
export const silenceMs = 45_000;
export const pingMs = 5_000;
