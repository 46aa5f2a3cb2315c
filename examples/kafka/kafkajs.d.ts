/** kafkajs describes this class, but doesn't export it from its root. */
declare module 'kafkajs/src/cluster/index.js' {
  const Brokers: new (settings: object) => import('kafkajs').Cluster;
  export default Brokers;
}

/** The default that the class `Kafka` gives to it. */
declare module 'kafkajs/src/network/socketFactory.js' {
  export default function sockets(): import('kafkajs').ISocketFactory;
}
