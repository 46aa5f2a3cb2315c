/**
 * The proxies between nodes. Every connection between two nodes passes through one. So the proxies can inject network
 * faults, and they record every request independently of the nodes.
 *
 *     const plane = createProxyPlane({ protocol, now, onRecord: (record) => traffic.append(record) });
 *     const { url } = await plane.openEdge({ from: 'order-1', to: 'replica-2' }, { host: '127.0.0.1', port: 7002 });
 */
export type { HeaderNames } from '../core/contracts/headers.ts';
export type {
  Address,
  Classify,
  EdgeName,
  FaultAction,
  FaultPlane,
  FaultRule,
  InjectedResponse,
  RequestView,
} from '../core/contracts/links.ts';
export { fieldsIn } from './bodies/index.ts';
export { answerIn, firstErrorIn, type GraphqlRequest, graphqlIn } from './graphql/index.ts';
export { takeOver } from './link-socket.ts';
export { masked } from './masked.ts';
export {
  createProxyPlane,
  type ListenOn,
  type OpenEdge,
  type OpenLink,
  type ProxyPlane,
  type ProxyPlaneOptions,
} from './plane.ts';
export type { Link, LinkProtocol } from './protocol.ts';
export { isSignedForS3, s3RequestIn } from './s3/index.ts';
export { postgresDialect, scriptOf, takesSessionLock } from './sql/index.ts';
export { issueCertificate, type RunCertificate } from './tls/certificates.ts';
export type { TlsIdentity } from './tls/sockets.ts';
