/** kafkajs describes this class, but doesn't export it from its root. */
declare module 'kafkajs/src/cluster/index.js' {
  const Brokers: new (settings: object) => import('kafkajs').Cluster;
  export default Brokers;
}
