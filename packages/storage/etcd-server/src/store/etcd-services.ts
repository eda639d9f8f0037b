import type { Metrics } from '@trireme/base/metrics';
import type { EtcdServerOptions } from '@trireme/etcd-api';
import type { Timers } from '@trireme/ports';
import type { Member } from '@trireme/store';

/** The parts of a member that the etcd v3 API needs. */
export function etcdServices(
  member: Member,
  timers: Timers,
  metrics: Metrics,
): Pick<EtcdServerOptions, 'kv' | 'member' | 'standing' | 'timers' | 'quotaBytes' | 'metrics'> {
  return {
    metrics,
    quotaBytes: member.status().quotaBytes,
    kv: member.kv,
    member,
    timers,
    standing: () => member.standing(),
  };
}
