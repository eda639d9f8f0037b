import { quantityOf, zeroQuantity } from '@trireme/api-machinery';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { countName, type Meter, one } from './meter.ts';

const names = new Set([countName(services), 'services', 'services.nodeports', 'services.loadbalancers']);

export const serviceMeter: Meter<Service> = {
  measures: (name) => names.has(name),
  usageOf: (service) =>
    new Map([
      [countName(services), one],
      ['services', one],
      ['services.nodeports', quantityOf(nodePortsOf(service))],
      ['services.loadbalancers', service.spec.type === 'LoadBalancer' ? one : zeroQuantity],
    ]),
};

function nodePortsOf({ spec }: Service): number {
  const { type, ports = [], allocateLoadBalancerNodePorts = true } = spec;
  if (type === 'NodePort' || (type === 'LoadBalancer' && allocateLoadBalancerNodePorts)) return ports.length;
  return type === 'LoadBalancer' ? ports.filter(({ nodePort }) => nodePort).length : 0;
}
