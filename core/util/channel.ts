/** Remote procedure calls in both directions, between two threads or processes. It uses no timers. */
import { messageOf } from './message-of.ts';

export interface Wire {
  send(message: object): void;
  onMessage(listener: (message: unknown) => void): void;
  onClose(listener: (reason: string) => void): void;
}

/** The functions of the other side. Of an error that they throw, only the message arrives. */
export type Remote<Api> = <Name extends keyof Api>(
  name: Name,
  ...args: Api[Name] extends (...args: infer Args) => unknown ? Args : never
) => Promise<Api[Name] extends (...args: never) => infer Result ? Awaited<Result> : never>;

type Message =
  | { readonly call: number; readonly name: string; readonly args: readonly unknown[] }
  | { readonly reply: number; readonly value?: unknown; readonly error?: string };

/**
 * `local` returns the object that has the method which the other side calls. Other messages on the wire are left alone.
 */
export function openChannel<Api>(wire: Wire, local: (name: string) => object): Remote<Api> {
  const open = new Map<number, { resolve(value: never): void; reject(error: Error): void }>();
  let lastCall = 0;
  let closedBy: string | undefined;
  const serve = async ({ call, name, args }: Extract<Message, { call: number }>): Promise<void> => {
    try {
      const methods = local(name);
      wire.send({ reply: call, value: await Reflect.apply(Reflect.get(methods, name), methods, args) });
    } catch (error) {
      wire.send({ reply: call, error: messageOf(error) });
    }
  };
  wire.onMessage((given) => {
    const message = Object(given) as Message;
    if ('call' in message) return void serve(message);
    const caller = open.get(message.reply);
    open.delete(message.reply);
    if (message.error === undefined) caller?.resolve(message.value as never);
    else caller?.reject(new Error(message.error));
  });
  wire.onClose((reason) => {
    closedBy ??= reason;
    for (const { reject } of open.values()) reject(new Error(closedBy));
    open.clear();
  });
  return (name, ...args) =>
    new Promise((resolve, reject) => {
      if (closedBy !== undefined) throw new Error(closedBy);
      lastCall += 1;
      wire.send({ call: lastCall, name, args });
      open.set(lastCall, { resolve, reject });
    });
}
