/** Reads a thread dump of the JVM or of Go, for the threads that may be waiting for a response. */
import type { Runtime } from '../../../core/contracts/stacks.ts';

export interface DumpedFrame {
  /** As in `com.acme.shop`, `net/http` or `main`. */
  readonly packageName: string;
  /** Of its method or function. */
  readonly name: string;
  /** The JVM gives only the name of the file, and Go its path on the machine that has built it. */
  readonly file: string;
  /** 0 in generated code, such as a proxy of Spring. */
  readonly line: number;
}

/** Innermost first. */
export type DumpedStack = readonly DumpedFrame[];

const jvmFrame = /^\s+(?:at )?(?:\S*\/)?(?:(\S+)\.)?[^\s.]+\.([^\s.(]+)\((?:[^)]*\/)?([^:)]*)(?::(\d+))?\)$/gm;
/** A thread in a system call is RUNNABLE, so only its innermost method tells that it waits. */
const jvmWaits = /park|wait|poll|read|yield/i;

const goFrame = /^(?!created by )((?:[^\s(]*\/)?[^\s./]+)\.(\S+)\([^(\n]*\)\n\t(.+):(\d+)(?: .*)?$/gm;
const goWaits = /^goroutine \d+ .*\[(?!runn|sleep)/;

export function waitingIn(dump: string, runtime: Runtime): readonly DumpedStack[] {
  return dump
    .replaceAll('\r', '')
    .split('\n\n')
    .flatMap((thread) => {
      const frames = [...thread.matchAll(runtime === 'jvm' ? jvmFrame : goFrame)].map(
        ([, packageName = '', name = '', file = '', line = 0]): DumpedFrame => ({
          // Go escapes the dot of `nats.go`, and names a method as in `(*Conn).Request` or `Map[...].Get`.
          packageName: packageName.replaceAll('%2e', '.'),
          name: name.replaceAll('[...]', '').replace(/^.*\./, ''),
          file,
          line: Number(line),
        }),
      );
      const sleeps = frames.some(({ packageName, name }) => packageName === 'java.lang' && name.startsWith('sleep'));
      const waits = runtime === 'jvm' ? jvmWaits.test(frames[0]?.name ?? '') && !sleeps : goWaits.test(thread);
      return waits ? [frames] : [];
    });
}

const ofConcurrency =
  /^(?:java\.(?:lang|util)|jdk\.internal\.(?:vm|misc|reflect)|kotlinx?|runtime|sync|time|context|internal\/(?:sync|runtime)|golang\.org\/x\/sync)(?:$|[./])/;

/** Frames of a lock, a future, a channel or an executor. A thread that has only these waits for other threads. */
export const isOfConcurrency = ({ packageName }: DumpedFrame): boolean => ofConcurrency.test(packageName);
