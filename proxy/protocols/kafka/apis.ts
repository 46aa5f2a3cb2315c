/** The APIs of Kafka by their keys: what each is for, and how those are read whose fields matter. */
import type { Purpose } from '../../../core/evidence/index.ts';
import { readCommit, readFetch, readGroupHeartbeat, readOffsetFetch } from './consumers.ts';
import * as layouts from './layouts.ts';
import type { Meaning, Request, Session } from './meaning.ts';
import { readEndTxn, readProduce } from './producers.ts';

/** In the order of their keys. */
const names = `
  Produce Fetch ListOffsets Metadata LeaderAndIsr StopReplica UpdateMetadata ControlledShutdown OffsetCommit OffsetFetch
  FindCoordinator JoinGroup Heartbeat LeaveGroup SyncGroup DescribeGroups ListGroups SaslHandshake ApiVersions
  CreateTopics DeleteTopics DeleteRecords InitProducerId OffsetForLeaderEpoch AddPartitionsToTxn AddOffsetsToTxn EndTxn
  WriteTxnMarkers TxnOffsetCommit DescribeAcls CreateAcls DeleteAcls DescribeConfigs AlterConfigs AlterReplicaLogDirs
  DescribeLogDirs SaslAuthenticate CreatePartitions CreateDelegationToken RenewDelegationToken ExpireDelegationToken
  DescribeDelegationToken DeleteGroups ElectLeaders IncrementalAlterConfigs AlterPartitionReassignments
  ListPartitionReassignments OffsetDelete DescribeClientQuotas AlterClientQuotas DescribeUserScramCredentials
  AlterUserScramCredentials Vote BeginQuorumEpoch EndQuorumEpoch DescribeQuorum AlterPartition UpdateFeatures Envelope
  FetchSnapshot DescribeCluster DescribeProducers BrokerRegistration BrokerHeartbeat UnregisterBroker
  DescribeTransactions ListTransactions AllocateProducerIds ConsumerGroupHeartbeat ConsumerGroupDescribe
  ControllerRegistration GetTelemetrySubscriptions PushTelemetry AssignReplicasToDirs ListConfigResources
  DescribeTopicPartitions ShareGroupHeartbeat ShareGroupDescribe ShareFetch ShareAcknowledge AddRaftVoter
  RemoveRaftVoter UpdateRaftVoter InitializeShareGroupState ReadShareGroupState WriteShareGroupState
  DeleteShareGroupState ReadShareGroupStateSummary StreamsGroupHeartbeat StreamsGroupDescribe DescribeShareGroupOffsets
  AlterShareGroupOffsets DeleteShareGroupOffsets`
  .trim()
  .split(/\s+/);

export interface Api {
  readonly name: string;
  readonly purpose: Purpose;
  readonly mayWrite: boolean;
  readonly layouts?: layouts.Layouts;
  readonly read?: (request: Request, session: Session) => Meaning;
}

function readMetadata(_request: Request, { cluster }: Session): Meaning {
  return {
    head: {},
    answer: ({ body }) => {
      for (const { name, topicId } of body.topics ?? [])
        if (name !== undefined && topicId !== undefined) cluster.topicsById.set(topicId, name);
      return { status: 200 };
    },
  };
}

const detailed: Readonly<Record<string, Partial<Api>>> = {
  Produce: { layouts: layouts.produce, read: readProduce, purpose: 'work', mayWrite: true },
  EndTxn: { layouts: layouts.endTxn, read: readEndTxn, purpose: 'work', mayWrite: true },
  Fetch: { layouts: layouts.fetch, read: readFetch, purpose: 'work' },
  OffsetCommit: { layouts: layouts.offsetCommit, read: readCommit, purpose: 'ack', mayWrite: true },
  TxnOffsetCommit: { layouts: layouts.txnOffsetCommit, read: readCommit, purpose: 'ack', mayWrite: true },
  OffsetFetch: { layouts: layouts.offsetFetch, read: readOffsetFetch },
  Metadata: { layouts: layouts.metadata, read: readMetadata },
  ConsumerGroupHeartbeat: { layouts: layouts.consumerGroupHeartbeat, read: readGroupHeartbeat },
  ShareFetch: { purpose: 'work', mayWrite: true },
  ShareAcknowledge: { purpose: 'work', mayWrite: true },
};

/** The others prepare a client or manage the cluster. Their names tell whether they change something. */
const apis: readonly Api[] = names.map((name) => ({
  name,
  purpose: /Heartbeat$|^Metadata$|Telemetry/.test(name) ? 'idle' : 'setup',
  mayWrite: /Create|Delete|Alter|Elect|Update[^M]|Write|Envelope/.test(name),
  ...detailed[name],
}));

/** Leaves room for the APIs and versions of later releases. */
export const keyMax = 127;
export const versionMax = 40;

export const apiWith = (key: number): Api => apis[key] ?? { name: `Api${key}`, purpose: 'work', mayWrite: true };
export const keyOf = (name: string): number => names.indexOf(name);
