import { type GroupResource, groupResourceText } from '@trireme/api-machinery';
import { claimMeter } from './claim-meter.ts';
import { deviceMeter } from './device-meter.ts';
import { countMeter, countName, type Meter } from './meter.ts';
import { podMeter } from './pod-meter.ts';
import { serviceMeter } from './service-meter.ts';

const meters: ReadonlyMap<string, Meter> = new Map<string, unknown>([
  ['pods', podMeter],
  ['services', serviceMeter],
  ['persistentvolumeclaims', claimMeter],
  ['resourceclaims.resource.k8s.io', deviceMeter],
  // Older quotas count these objects without the prefix.
  ...['configmaps', 'resourcequotas', 'replicationcontrollers', 'secrets'].map(
    (resource) => [resource, countMeter(resource, countName({ group: '', resource }))] as const,
  ),
  // A meter is called only with objects of its resource.
]) as ReadonlyMap<string, Meter>;

/** Resources that no quota counts. */
const uncounted = new Set(['events', 'events.events.k8s.io', 'bindings']);

/** Undefined for resources that no quota counts. */
export function meterOf(ref: GroupResource): Meter | undefined {
  const name = groupResourceText(ref);
  return uncounted.has(name) ? undefined : (meters.get(name) ?? countMeter(countName(ref)));
}

/** The resources whose objects use up a quota with these names. */
export function countedResources(names: readonly string[]): readonly GroupResource[] {
  const special = [...meters].filter(([, meter]) => names.some(meter.measures)).map(([name]) => name);
  const counts = names.filter((name) => name.startsWith('count/')).map((name) => name.slice('count/'.length));
  return [...new Set([...special, ...counts])].map(parseGroupResource).filter((ref) => meterOf(ref));
}

function parseGroupResource(text: string): GroupResource {
  const dot = text.indexOf('.');
  return dot < 0 ? { group: '', resource: text } : { group: text.slice(dot + 1), resource: text.slice(0, dot) };
}
