import { CodedError } from '@trireme/base';
import { homeOf, requireSpec } from '@trireme/dev-cluster';
import type { EndpointOptions } from './snapshot-options.ts';

/** The members of a cluster that `up` created on this machine, and the administrator's certificate files for them. */
export function memberEndpoints(clusterName: string): EndpointOptions {
  const spec = requireSpec(clusterName);
  const { ca, cert, key } = homeOf(clusterName).etcdClient;
  const urls = spec.members.flatMap(({ etcdPort }) =>
    etcdPort === undefined ? [] : [`https://127.0.0.1:${etcdPort}`],
  );
  if (urls.length === 0)
    throw new CodedError(
      'no-etcd-face',
      `reach the store of ${clusterName}: an older version created the cluster, and its members do not serve the store. Create a new cluster.`,
    );
  return { endpoints: urls.join(), cacert: ca, cert, key };
}
