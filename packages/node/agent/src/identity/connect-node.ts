import { httpsUrl, memberUrl, type ProcessTasks } from '@trireme/adapter-system';
import type { Metrics } from '@trireme/base/metrics';
import type { EndpointsAnswer } from '@trireme/membership';
import { followMembers } from '@trireme/membership/host';
import type { HttpTransport, Logger, Time } from '@trireme/ports';
import { observeCertificates } from './certificate-metrics.ts';
import type { HeldIdentity } from './held-identity.ts';
import type { NodeIdentity } from './node-identity.ts';
import { keepRenewed, nodeTransport } from './renew-identity.ts';

/**
 * The kubelet's connection to the API, through any member. Until the tasks stop, keeps the list of members, the ranges of pods and the
 * certificates up to date. `joined`: the addresses of the option --join.
 */
export function connectNode(
  {
    time,
    logger,
    metrics,
    tasks,
  }: { readonly time: Time; readonly logger: Logger; readonly metrics: Metrics; readonly tasks: ProcessTasks },
  held: HeldIdentity,
  address: string,
  joined: readonly string[],
): HttpTransport {
  // These are tried last. They help a node whose known members were all replaced, as by a restore.
  const transport = nodeTransport(held.current, [...joined.map(memberUrl), ...virtualUrl(held.current())]);
  const deps = { time, logger, transport };
  let trustId: string | undefined;
  let savedRanges = held.current().extraPodCidr ?? '';
  const answered = ({ trustId: found, extraPodCidr }: EndpointsAnswer): void => {
    trustId = found ?? trustId;
    if (extraPodCidr === undefined || extraPodCidr === savedRanges) return;
    held.change({ extraPodCidr });
    // Only now, so that a failed write is repeated: the proxy reads the file.
    savedRanges = extraPodCidr;
  };
  tasks.start('follow the members', (signal) =>
    followMembers(deps, held.current().endpoints, (endpoints) => held.change({ endpoints }), signal, answered),
  );
  const failed = observeCertificates(metrics, time, held.current);
  tasks.start('renew the certificates', (signal) =>
    keepRenewed(deps, held, { address, trustId: () => trustId, failed }, signal),
  );
  return transport;
}

function virtualUrl({ network: { virtualAddress: host }, endpoints: [first] }: NodeIdentity): readonly string[] {
  return host && first ? [httpsUrl({ host, port: Number(new URL(first).port || 443) })] : [];
}
