import { objectKey } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin } from '../../admission.ts';
import { writesOf } from '../../admission.ts';
import type { RangeDeps } from './address-ranges.ts';
import type { Allocation } from './allocation.ts';
import { createClusterIps } from './cluster-ip.ts';
import { createNodePorts, type PortRange } from './node-ports.ts';

export interface ServiceRanges {
  /** '10.96.0.0/12', or one range of each family: '10.96.0.0/12,fd00:10:96::/112'. The first is of the primary family. */
  readonly serviceCidr: string;
  readonly nodePorts: PortRange;
}

/** Gives Services their cluster IPs and node ports, and takes back those that a Service no longer has. */
export function serviceAddresses(deps: RangeDeps, { serviceCidr, nodePorts }: ServiceRanges): AdmissionPlugin {
  const ips = createClusterIps(deps, serviceCidr);
  const ports = createNodePorts(deps, nodePorts);
  return {
    name: 'ServiceAddresses',
    handles: writesOf(services, 'CREATE', 'UPDATE', 'DELETE'),
    allocate({ object, old }, writes) {
      const allocation: Allocation = { owner: objectKey(object), writes, errors: [] };
      const before = old as Service | undefined;
      const withIp = ips.allocate(object as Service, before, allocation);
      const service = ports.allocate(withIp, before, allocation);
      return { object: service as ApiObject, errors: allocation.errors };
    },
    release(object, writes) {
      ips.release(object as Service, writes);
      ports.release(object as Service, writes);
    },
  };
}
