/** The messages whose fields are read, as the protocol's guide lists them. */
import type { Layout, Records } from './layout.ts';

/** What a layout yields. Fields are absent where the version or the bytes lack them, and where they are null. */
export interface Body {
  readonly transactionalId?: string;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly committed?: number;
  readonly acks?: number;
  readonly replicaId?: number;
  readonly sessionEpoch?: number;
  readonly groupId?: string;
  readonly memberId?: string;
  readonly errorCode?: number;
  readonly topics?: readonly Topic[];
  readonly groups?: readonly Body[];
  readonly tags?: readonly number[];
}

export interface Topic {
  readonly name?: string;
  readonly topicId?: string;
  readonly partitions?: readonly Partition[];
}

export interface Partition {
  readonly index?: number;
  readonly errorCode?: number;
  readonly offset?: number;
  readonly records?: Records;
}

export interface Layouts {
  readonly versions: readonly [first: number, last: number];
  readonly flexibleFrom: number;
  readonly request?: Layout;
  readonly response?: Layout;
}

const never = 1000;

/** From version `idsFrom` on, a topic is named by its id. */
const topics = (idsFrom: number, partition: Layout): Layout[number] => [
  'topics',
  [
    ['name', 'string', 0, idsFrom - 1],
    ['topicId', 'uuid', idsFrom],
    ['partitions', [['index', 'int32'], ...partition]],
  ],
];

export const produce: Layouts = {
  versions: [3, 13],
  flexibleFrom: 9,
  request: [
    ['transactionalId', 'string'],
    ['acks', 'int16'],
    ['timeoutMs', 'int32'],
    topics(13, [['records', 'records']]),
  ],
  response: [
    topics(13, [
      ['errorCode', 'int16'],
      ['offset', 'int64'],
      ['logAppendTimeMs', 'int64'],
      ['logStartOffset', 'int64', 5],
      [
        'recordErrors',
        [
          ['batchIndex', 'int32'],
          ['message', 'string'],
        ],
        8,
      ],
      ['errorMessage', 'string', 8],
    ]),
    ['throttleTimeMs', 'int32'],
  ],
};

export const fetch: Layouts = {
  versions: [4, 18],
  flexibleFrom: 12,
  request: [
    ['replicaId', 'int32', 0, 14],
    ['maxWaitMs', 'int32'],
    ['minBytes', 'int32'],
    ['maxBytes', 'int32'],
    ['isolationLevel', 'int8'],
    ['sessionId', 'int32', 7],
    ['sessionEpoch', 'int32', 7],
    topics(13, [
      ['currentLeaderEpoch', 'int32', 9],
      ['offset', 'int64'],
      ['lastFetchedEpoch', 'int32', 12],
      ['logStartOffset', 'int64', 5],
      ['maxBytes', 'int32'],
    ]),
    [
      'forgottenTopics',
      [
        ['name', 'string', 0, 12],
        ['topicId', 'uuid', 13],
        ['indexes', 'int32s'],
      ],
      7,
    ],
    ['rackId', 'string', 11],
  ],
  response: [
    ['throttleTimeMs', 'int32'],
    ['errorCode', 'int16', 7],
    ['sessionId', 'int32', 7],
    topics(13, [
      ['errorCode', 'int16'],
      ['highWatermark', 'int64'],
      ['lastStableOffset', 'int64'],
      ['logStartOffset', 'int64', 5],
      [
        'abortedTransactions',
        [
          ['producerId', 'int64'],
          ['firstOffset', 'int64'],
        ],
      ],
      ['preferredReadReplica', 'int32', 11],
      ['records', 'records'],
    ]),
  ],
};

/** Only versions that tell the ids of topics. */
export const metadata: Layouts = {
  versions: [10, 13],
  flexibleFrom: 9,
  response: [
    ['throttleTimeMs', 'int32'],
    [
      'brokers',
      [
        ['nodeId', 'int32'],
        ['host', 'string'],
        ['port', 'int32'],
        ['rack', 'string'],
      ],
    ],
    ['clusterId', 'string'],
    ['controllerId', 'int32'],
    [
      'topics',
      [
        ['errorCode', 'int16'],
        ['name', 'string'],
        ['topicId', 'uuid'],
        ['isInternal', 'int8'],
        [
          'partitions',
          [
            ['errorCode', 'int16'],
            ['index', 'int32'],
            ['leaderId', 'int32'],
            ['leaderEpoch', 'int32'],
            ['replicas', 'int32s'],
            ['inSyncReplicas', 'int32s'],
            ['offlineReplicas', 'int32s'],
          ],
        ],
        ['authorizedOperations', 'int32'],
      ],
    ],
  ],
};

export const offsetCommit: Layouts = {
  versions: [2, 10],
  flexibleFrom: 8,
  request: [
    ['groupId', 'string'],
    ['generation', 'int32'],
    ['memberId', 'string'],
    ['groupInstanceId', 'string', 7],
    ['retentionTimeMs', 'int64', 2, 4],
    topics(10, [
      ['offset', 'int64'],
      ['leaderEpoch', 'int32', 6],
      ['metadata', 'string'],
    ]),
  ],
  response: [['throttleTimeMs', 'int32', 3], topics(10, [['errorCode', 'int16']])],
};

export const txnOffsetCommit: Layouts = {
  versions: [0, 5],
  flexibleFrom: 3,
  request: [
    ['transactionalId', 'string'],
    ['groupId', 'string'],
    ['producerId', 'int64'],
    ['producerEpoch', 'int16'],
    ['generation', 'int32', 3],
    ['memberId', 'string', 3],
    ['groupInstanceId', 'string', 3],
    topics(never, [
      ['offset', 'int64'],
      ['leaderEpoch', 'int32', 2],
      ['metadata', 'string'],
    ]),
  ],
  response: [['throttleTimeMs', 'int32'], topics(never, [['errorCode', 'int16']])],
};

const topicsOfGroup: Layout = [
  ['name', 'string', 0, 9],
  ['topicId', 'uuid', 10],
  ['indexes', 'int32s'],
];

export const offsetFetch: Layouts = {
  versions: [1, 10],
  flexibleFrom: 6,
  request: [
    ['groupId', 'string', 0, 7],
    ['topics', topicsOfGroup, 0, 7],
    [
      'groups',
      [
        ['groupId', 'string'],
        ['memberId', 'string', 9],
        ['memberEpoch', 'int32', 9],
        ['topics', topicsOfGroup],
      ],
      8,
    ],
    ['requireStable', 'int8', 7],
  ],
};

export const endTxn: Layouts = {
  versions: [0, 5],
  flexibleFrom: 3,
  request: [
    ['transactionalId', 'string'],
    ['producerId', 'int64'],
    ['producerEpoch', 'int16'],
    ['committed', 'int8'],
  ],
  response: [
    ['throttleTimeMs', 'int32'],
    ['errorCode', 'int16'],
    ['producerId', 'int64', 5],
    ['producerEpoch', 'int16', 5],
  ],
};

export const leaveGroup: Layouts = {
  versions: [0, 2],
  flexibleFrom: 4,
  request: [
    ['groupId', 'string'],
    ['memberId', 'string'],
  ],
};

export const consumerGroupHeartbeat: Layouts = {
  versions: [0, 1],
  flexibleFrom: 0,
  request: [
    ['groupId', 'string'],
    ['memberId', 'string'],
    ['memberEpoch', 'int32'],
    ['instanceId', 'string'],
    ['rackId', 'string'],
    ['rebalanceTimeoutMs', 'int32'],
    ['subscribedTopics', 'strings'],
    ['subscribedRegex', 'string', 1],
    ['serverAssignor', 'string'],
    [
      'topicPartitions',
      [
        ['topicId', 'uuid'],
        ['indexes', 'int32s'],
      ],
    ],
  ],
};
