/** Finds the responses among the packets of a server. No packet says that it is the last; its place does. */
import type { Part, ResponseSummary } from '../../messages/index.ts';
import { mysqlDialect, mysqlDialectWithoutEscapes, type Session } from '../../sql/index.ts';
import type { Awaited, Commands } from './commands.ts';
import type { Handshake } from './handshake.ts';
import { Outcome, type Result, status } from './outcome.ts';
import { Fields, headerBytes, Packets, payloadBytesMax, type Visitor } from './packets.ts';

const ok = 0x00;
const fileRequest = 0xfb;
const eof = 0xfe;
const error = 0xff;
/** MariaDB reports progress in error packets with this code. */
const progress = 0xff_ff;
/** Enough for the status in an OK packet, and for the capabilities in a greeting. */
const readBytes = { response: 24, greeting: 512 };
/** Null and 0, as text and in the binary protocol. */
const blankRow = /^(?:fb|0130|0004|0000(?:00){4}|0000(?:00){8})$/;

export class Responses implements Visitor {
  readonly packets = new Packets();
  readonly #commands: Commands;
  readonly #handshake: Handshake;
  readonly #session: Session;
  readonly #outcome: Outcome;
  #bytes: Buffer = this.packets.kept;
  #from = 0;
  #parts: Part[] = [];
  /** The request that the current packet responds to. */
  #request: Awaited | undefined;
  /** Where the response is. `definitions` of parameters and columns end a response; `columns` have rows behind them. */
  #place: 'start' | 'definitions' | 'columns' | 'rows' = 'start';
  #packetsLeft = 0;
  #rows = 0;
  #isBlank = false;
  /** What the end of the current packet means. */
  #ending: ResponseSummary | 'upkeep' | undefined;

  constructor(commands: Commands, handshake: Handshake, session: Session) {
    this.#commands = commands;
    this.#handshake = handshake;
    this.#session = session;
    this.#outcome = new Outcome(session.ledger);
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.packets.join(received);
    const parts: Part[] = [];
    this.#bytes = bytes;
    this.#from = 0;
    this.#parts = parts;
    const { end, isOver } = this.packets.scan(bytes, this);
    this.#cut(end);
    if (isOver) parts.push({ bytes: bytes.subarray(end), isOpaque: true, dark: this.#handshake.darkness });
    return parts;
  }

  wants(_length: number, sequence: number): number | undefined {
    const { phase, isCompressed } = this.#handshake;
    if (phase === 'greeting') return sequence === 0 ? readBytes.greeting : undefined;
    return isCompressed ? undefined : readBytes.response;
  }

  began(bytes: Buffer, at: number, length: number): boolean {
    const from = at + headerBytes;
    const first = length === 0 ? undefined : bytes[from];
    // A row begins with the byte of an EOF only if its first value has 16 MB.
    const isEof = first === eof && length < payloadBytesMax;
    if (this.#place === 'rows' && !isEof && first !== error) {
      this.#rows += 1;
      this.#isBlank = this.#rows === 1 && length <= 10 && blankRow.test(bytes.toString('hex', from, from + length));
      return true;
    }
    const { phase } = this.#handshake;
    const known = Math.min(length, phase === 'greeting' ? readBytes.greeting : readBytes.response);
    const fields = new Fields(bytes, from, from + known);
    if (phase === 'greeting') return first === error || this.#handshake.greeted(fields);
    if (phase !== 'commands') {
      if (phase === 'login' && first === ok) {
        this.#handshake.phase = 'commands';
        this.#readOk(fields);
      }
      return true;
    }
    const request = this.#request ?? this.#begin(at);
    // Without a request, the server only says why it closes the connection.
    if (request === undefined) return first === error;
    if (first === error) {
      const code = fields.skip(1).integer(2);
      if (code === progress) return true;
      this.#outcome.failed(request, code);
      this.#end(request);
    } else if (this.#place === 'start') this.#start(request, first, isEof, fields);
    else if (this.#place === 'rows') this.#endRows(request, fields);
    else this.#define(request, isEof, fields);
    return true;
  }

  ended(at: number): void {
    const ending = this.#ending;
    if (ending === undefined) return;
    this.#ending = undefined;
    if (ending === 'upkeep') this.#cut(at, { isUpkeep: true });
    else {
      this.#cut(at, { isLast: true, answer: ending });
      this.#commands.awaited.shift();
      this.#request = undefined;
    }
  }

  #begin(at: number): Awaited | undefined {
    this.#cut(at);
    const [request] = this.#commands.awaited;
    this.#request = request;
    if (request !== undefined) this.#outcome.start(request);
    return request;
  }

  /** The first packet of a response, or of a further result. */
  #start(request: Awaited, first: number | undefined, isEof: boolean, fields: Fields): void {
    const eofs = this.#handshake.hasEof ? 1 : 0;
    this.#rows = 0;
    this.#isBlank = false;
    switch (request.layout) {
      case 'packet':
        this.#end(request);
        return;
      case 'login':
        if (first === ok) this.#end(request);
        else this.#ending = 'upkeep';
        return;
      case 'rows':
        if (isEof) this.#endRows(request, fields);
        else this.#place = 'rows';
        return;
      case 'prepared': {
        const id = fields.skip(1).integer(4);
        const counts = [fields.integer(2), fields.integer(2)];
        if (request.script !== undefined) this.#commands.prepared.set(id, request.script);
        const isOmitted = fields.skip(3).left > 0 && fields.integer(1) === 0;
        this.#packetsLeft = isOmitted ? 0 : counts.reduce((sum, count) => sum + (count > 0 ? count + eofs : 0), 0);
        if (this.#packetsLeft === 0) this.#end(request);
        else this.#place = 'definitions';
        return;
      }
      case 'results':
        if (first === ok) {
          const { rows, flags, warnings } = this.#readOk(fields);
          this.#endResult(request, flags, warnings, rows);
        } else if (first === fileRequest) {
          this.#commands.isUploading = true;
          this.#ending = 'upkeep';
        } else {
          const columns = fields.count();
          // Both servers may leave out the definitions of columns that the caller knows.
          const isOmitted = fields.left > 0 && fields.integer(1) === 0;
          this.#packetsLeft = (isOmitted ? 0 : columns) + eofs;
          this.#place = this.#packetsLeft === 0 ? 'rows' : 'columns';
        }
    }
  }

  #define(request: Awaited, isEof: boolean, fields: Fields): void {
    this.#packetsLeft -= 1;
    if (this.#packetsLeft > 0) return;
    if (this.#place === 'definitions') this.#end(request);
    else {
      const flags = isEof ? fields.skip(3).integer(2) : 0;
      // The rows of a cursor come only when the caller fetches them.
      if ((flags & status.hasCursor) === 0) this.#place = 'rows';
      else this.#endResult(request, flags, 0);
    }
  }

  #endRows(request: Awaited, fields: Fields): void {
    this.#endResult(request, this.#handshake.hasEof ? fields.skip(3).integer(2) : this.#readOk(fields).flags, 0);
  }

  /** `changedRows` is absent for a result set. */
  #endResult(request: Awaited, flags: number, warnings: number, changedRows?: number): void {
    this.#place = 'start';
    this.#outcome.completed(request, {
      flags,
      warnings,
      rows: changedRows ?? this.#rows,
      isResultSet: changedRows === undefined,
      isBlank: this.#isBlank,
    });
    if ((flags & status.hasMoreResults) === 0 || request.layout === 'rows') this.#end(request);
  }

  #readOk(fields: Fields): Omit<Result, 'isResultSet' | 'isBlank'> {
    const rows = fields.skip(1).count();
    // The last inserted id.
    fields.count();
    const flags = fields.integer(2);
    this.#commands.dialect = (flags & status.hasNoEscapes) === 0 ? mysqlDialect : mysqlDialectWithoutEscapes;
    this.#session.isAutocommit = (flags & status.isAutocommit) !== 0;
    return { rows, flags, warnings: fields.integer(2) };
  }

  #end(request: Awaited): void {
    this.#place = 'start';
    this.#commands.isUploading = false;
    if (request.responsesLeft !== undefined) request.responsesLeft -= 1;
    if ((request.responsesLeft ?? 0) === 0) this.#ending = this.#outcome.ended(request);
  }

  #cut(to: number, more?: Omit<Part, 'bytes'>): void {
    if (to === this.#from) return;
    const bytes = this.#bytes.subarray(this.#from, to);
    this.#from = to;
    this.#parts.push(this.#request === undefined ? { bytes } : { bytes, id: this.#request.id, ...more });
  }
}
