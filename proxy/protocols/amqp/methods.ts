/** The methods of AMQP 0-9-1 with RabbitMQ's extensions. The id of a method here includes that of its class. */
const id = (classId: number, methodId: number): number => classId * 0x10000 + methodId;

export const methods = {
  /** A frame type of its own, and no method in the specification. */
  heartbeat: -1,
  connectionClose: id(10, 50),
  connectionCloseOk: id(10, 51),
  channelOpen: id(20, 10),
  channelClose: id(20, 40),
  channelCloseOk: id(20, 41),
  exchangeDeclare: id(40, 10),
  exchangeBind: id(40, 30),
  queueDeclare: id(50, 10),
  queueDeclareOk: id(50, 11),
  queueBind: id(50, 20),
  consume: id(60, 20),
  consumeOk: id(60, 21),
  cancel: id(60, 30),
  cancelOk: id(60, 31),
  publish: id(60, 40),
  return: id(60, 50),
  deliver: id(60, 60),
  get: id(60, 70),
  getOk: id(60, 71),
  getEmpty: id(60, 72),
  ack: id(60, 80),
  reject: id(60, 90),
  recover: id(60, 110),
  recoverOk: id(60, 111),
  nack: id(60, 120),
  confirmSelect: id(85, 10),
  txSelect: id(90, 10),
  commit: id(90, 20),
  commitOk: id(90, 21),
  rollback: id(90, 30),
} as const;

export const hasContent = (method: number): boolean =>
  method === methods.publish || method === methods.deliver || method === methods.getOk || method === methods.return;

/** A method that the broker answers with the method of the next id, unless `response` names another. */
export interface Synchronous {
  readonly command: string;
  /** So many short strings follow a reserved short. The first names a queue or an exchange. */
  readonly strings?: number;
  /** The flag among those behind the strings that asks for no response. */
  readonly noWait?: number;
  readonly response?: number;
  /** It removes messages. */
  readonly removes?: true;
}

/** The login (`start-ok`, `secure-ok`) is left out, so it belongs to no request. */
export const synchronous: ReadonlyMap<number, Synchronous> = new Map<number, Synchronous>([
  [id(10, 40), { command: 'connection.open' }],
  [methods.connectionClose, { command: 'connection.close' }],
  [methods.channelOpen, { command: 'channel.open' }],
  [id(20, 20), { command: 'channel.flow' }],
  [methods.channelClose, { command: 'channel.close' }],
  [methods.exchangeDeclare, { command: 'exchange.declare', strings: 2, noWait: 16 }],
  [id(40, 20), { command: 'exchange.delete', strings: 1, noWait: 2 }],
  [methods.exchangeBind, { command: 'exchange.bind', strings: 3, noWait: 1 }],
  [id(40, 40), { command: 'exchange.unbind', strings: 3, noWait: 1, response: id(40, 51) }],
  [methods.queueDeclare, { command: 'queue.declare', strings: 1, noWait: 16 }],
  [methods.queueBind, { command: 'queue.bind', strings: 3, noWait: 1 }],
  [id(50, 30), { command: 'queue.purge', strings: 1, noWait: 1, removes: true }],
  [id(50, 40), { command: 'queue.delete', strings: 1, noWait: 4, removes: true }],
  [id(50, 50), { command: 'queue.unbind', strings: 3 }],
  [id(60, 10), { command: 'qos' }],
  [methods.consume, { command: 'consume', strings: 2, noWait: 8 }],
  [methods.cancel, { command: 'cancel', noWait: 1 }],
  [methods.get, { command: 'get', strings: 1 }],
  [methods.recover, { command: 'recover' }],
  [methods.confirmSelect, { command: 'confirm.select', noWait: 1 }],
  [methods.txSelect, { command: 'tx.select' }],
  [methods.commit, { command: 'commit' }],
  [methods.rollback, { command: 'rollback' }],
]);
