import { statusErrors } from '@trireme/api-machinery';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

/** Refuses new external addresses of services, with which a user could take over the traffic of others. Off by default. */
export const denyServiceExternalIps: AdmissionPlugin = {
  name: 'DenyServiceExternalIPs',
  handles: writesOf(services, 'CREATE', 'UPDATE'),
  async validate({ kind, name, object, old }) {
    const before = (old as Service | undefined)?.spec.externalIPs ?? [];
    if ((object as Service).spec.externalIPs?.every((address) => before.includes(address)) ?? true) return;
    throw statusErrors.forbidden(kind.ref, name, 'Use of external IPs is denied by admission control');
  },
};
