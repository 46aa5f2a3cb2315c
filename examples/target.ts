// Describes your pipeline to Seamproof. Its nodes may be written in any language.
import { defineTarget } from 'seamproof/target';

export default defineTarget({
  name: 'my-store',
  // How many nodes there are of each role: these are store-1, store-2 and store-3.
  nodes: { store: 3 },
  // Clients talk to the nodes of this role.
  clientRole: 'store',
  // Which roles send requests to which. Each of these connections gets a proxy, and `peers` below returns the URLs of
  // the proxies.
  calls: { store: ['store'] },
  // Files that a node needs. The harness copies them to where the node runs, and `pathOf` returns their path there.
  files: ['store.py'],
  // The command that starts a node. The node must listen on `port`, and reach its peers only at the URLs that it gets
  // here.
  start: ({ name }, { host, port, dataDirectory, pathOf, peers }) => ({
    argv: ['python3', pathOf('store.py')],
    env: {
      NAME: name,
      HOST: host,
      PORT: String(port),
      DATA_DIR: dataDirectory,
      PRIMARY_URL: peers('store').get('store-1') ?? '',
    },
  }),
  // The requests of your API that read and write one register. Clients don't perform operations that are missing here,
  // such as `cas`.
  requests: {
    read: ({ key }) => ({
      method: 'GET',
      path: `/kv/${key}`,
      // Status 404 means that nothing was written there yet. That is a valid result, not an error.
      statuses: { 404: 'ok' },
      accept: (body, status) => (status === 404 ? null : body.value),
    }),
    write: ({ key, value }) => ({ method: 'PUT', path: `/kv/${key}`, body: { value } }),
  },
});
