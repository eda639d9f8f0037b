import { boundedSeconds, parseTime, type Resources } from '@trireme/api-machinery';
import { pods } from '@trireme/schema/resources';
import type { Container, Pod, PodAffinityTerm } from '@trireme/schema/types/core/v1';
import { implicitResourcePrefix } from '../devices/extended-resources.ts';
import { hasPodResources, podLimits, podRequests } from '../pods/pod-resources.ts';
import { isPodTerminal } from '../pods/pod-state.ts';
import { qosClassOf } from '../pods/qos-class.ts';
import { countName, type Meter, one, selectsNames } from './meter.ts';

const computeResources = ['cpu', 'memory', 'ephemeral-storage'];
const podNames = new Set([
  countName(pods),
  'pods',
  ...computeResources.flatMap((name) => [name, `requests.${name}`, `limits.${name}`]),
]);

/**
 * Measures pods. Only `count/pods` includes pods that have ended or that should be gone: their nodes need nothing for
 * them.
 */
export const podMeter: Meter<Pod> = {
  measures: (name) =>
    podNames.has(name) || /^(requests\.)?hugepages-/.test(name) || (name.startsWith('requests.') && isVendorName(name)),
  usageOf(pod, nowMs) {
    const stored = new Map([[countName(pods), one]]);
    return usesNode(pod, nowMs) ? new Map([...stored, ['pods', one], ...computeUsage(pod)]) : stored;
  },
  isInScope(pod, selector) {
    const { activeDeadlineSeconds, priorityClassName } = pod.spec;
    switch (selector.scopeName) {
      case 'Terminating':
        return activeDeadlineSeconds !== undefined;
      case 'NotTerminating':
        return activeDeadlineSeconds === undefined;
      case 'BestEffort':
        return qosClassOf(pod) === 'BestEffort';
      case 'NotBestEffort':
        return qosClassOf(pod) !== 'BestEffort';
      case 'PriorityClass':
        return selectsNames(selector, priorityClassName ? [priorityClassName] : []);
      case 'CrossNamespacePodAffinity':
        return affinityTerms(pod).some(({ namespaces, namespaceSelector }) => namespaces?.length || namespaceSelector);
      default:
        return false;
    }
  },
  missingFrom(pod, names) {
    if (hasPodResources(pod)) return undefined;
    const { containers, initContainers = [] } = pod.spec;
    const missing = names
      .filter((name) => /^((requests|limits)\.)?(cpu|memory)$/.test(name))
      .sort()
      .flatMap((name) => {
        const lacking = [...containers, ...initContainers].filter((container) => !specifies(container, name));
        const lackingNames = [...new Set(lacking.map((container) => container.name))].sort();
        return lackingNames.length > 0 ? [`${name} for: ${lackingNames.join(',')}`] : [];
      });
    return missing.length > 0 ? `must specify ${missing.join('; ')}` : undefined;
  },
};

/** True for resources in a vendor's domain, such as `example.com/gpu`, and for those of device classes. */
export function isVendorName(name: string): boolean {
  return name.includes(implicitResourcePrefix) || (name.includes('/') && !name.includes('kubernetes.io/'));
}

function usesNode(pod: Pod, nowMs: number): boolean {
  if (isPodTerminal(pod)) return false;
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  if (!deletionTimestamp || deletionGracePeriodSeconds === undefined) return true;
  return nowMs <= (parseTime(deletionTimestamp) ?? nowMs) + boundedSeconds(deletionGracePeriodSeconds) * 1000;
}

function computeUsage(pod: Pod): Resources {
  const requests = [...podRequests(pod)].flatMap(([name, amount]) => {
    const isCounted = computeResources.includes(name) || name.startsWith('hugepages-');
    if (isCounted) return [[name, amount] as const, [`requests.${name}`, amount] as const];
    return isVendorName(name) ? [[`requests.${name}`, amount] as const] : [];
  });
  const limits = [...podLimits(pod)].filter(([name]) => computeResources.includes(name));
  return new Map([...requests, ...limits.map(([name, amount]) => [`limits.${name}`, amount] as const)]);
}

/** `name` is `cpu`, `requests.cpu` or `limits.cpu`, and so for memory. */
function specifies({ resources }: Container, name: string): boolean {
  const [side, resource] = name.includes('.') ? name.split('.') : ['requests', name];
  const list = side === 'limits' ? resources?.limits : resources?.requests;
  return list?.[resource ?? ''] !== undefined;
}

function affinityTerms({ spec }: Pod): readonly PodAffinityTerm[] {
  return [spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity].flatMap((affinity) => [
    ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
}
