/** Reads from the kernel where the processes of a network namespace listen. */
import { readFileSync } from 'node:fs';
import type { NodeAddress } from '../../core/contracts/driver.ts';

const listening = /^ *\d+: ([0-9A-F]+):([0-9A-F]{4}) \S+ 0A /gm;
/** Addresses are in hexadecimal, in words of the machine's byte order. */
const loopback = /7F$|^0{24}01000000$/;

/** `insider`: any process in the namespace. The host is `127.0.0.1` for all of loopback, and `0.0.0.0` otherwise. */
export function listenersBeside(insider: number): readonly NodeAddress[] {
  return ['tcp', 'tcp6']
    .flatMap((table) => [...tableOf(`/proc/${insider}/net/${table}`).matchAll(listening)])
    .map(([, address = '', port = '']) => ({
      host: loopback.test(address) ? '127.0.0.1' : '0.0.0.0',
      port: Number.parseInt(port, 16),
    }));
}

function tableOf(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    // The kernel has no IPv6, or the run has ended.
    return '';
  }
}
