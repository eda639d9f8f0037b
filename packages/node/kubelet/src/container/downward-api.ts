import { goQuote, resourceCount, resourceUnits, tryParseQuantity, validResources } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { Container, Pod, ResourceFieldSelector } from '@trireme/schema/types/core/v1';

/** Facts for the downward API that are not in the pod's object. */
export interface DownwardFacts {
  readonly podIps: readonly string[];
  readonly hostIps: readonly string[];
  /** The node's allocatable resources, which replace missing limits. */
  readonly allocatable: Readonly<Record<string, string>>;
}

const subscript = /^metadata\.(labels|annotations)\['(.+)'\]$/;

/** The value of a fieldRef. Undefined for an unsupported path. */
export function fieldValue(pod: Pod, fieldPath: string, facts: DownwardFacts): string | undefined {
  const match = subscript.exec(fieldPath);
  if (match) {
    const map = match[1] === 'labels' ? pod.metadata.labels : pod.metadata.annotations;
    return getOwn(map, match[2] as string) ?? '';
  }
  switch (fieldPath) {
    case 'metadata.name':
      return pod.metadata.name;
    case 'metadata.namespace':
      return pod.metadata.namespace ?? '';
    case 'metadata.uid':
      return pod.metadata.uid ?? '';
    case 'metadata.labels':
      return mapText(pod.metadata.labels);
    case 'metadata.annotations':
      return mapText(pod.metadata.annotations);
    case 'spec.host': // The earlier name.
    case 'spec.nodeName':
      return pod.spec.nodeName ?? '';
    case 'spec.serviceAccountName':
      return pod.spec.serviceAccountName ?? '';
    case 'status.hostIP':
      return facts.hostIps[0] ?? '';
    case 'status.hostIPs':
      return facts.hostIps.join(',');
    case 'status.podIP':
      return facts.podIps[0] ?? '';
    case 'status.podIPs':
      return facts.podIps.join(',');
    default:
      return undefined;
  }
}

/** Sorted lines of `key="value"`, with the values quoted as in Go. */
function mapText(map: Readonly<Record<string, string>> = {}): string {
  return Object.keys(map)
    .sort()
    .map((key) => `${key}=${goQuote(map[key] ?? '')}`)
    .join('\n');
}

/**
 * The value of a resourceFieldRef such as 'limits.cpu', in units of the divisor and rounded up. Undefined for an unsupported
 * resource.
 */
export function resourceFieldValue(
  container: Container,
  selector: ResourceFieldSelector,
  facts: DownwardFacts,
): string | undefined {
  const match = /^(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.+)$/.exec(selector.resource);
  if (!match) return undefined;
  const [, side, resource = ''] = match;
  const { limits, requests } = container.resources ?? {};
  const amounts = side === 'limits' ? { ...facts.allocatable, ...limits } : { ...limits, ...requests };
  // A divisor of 0 means 1.
  const divisor = tryParseQuantity(String(selector.divisor ?? '0'));
  const unit = (divisor && resourceUnits(resource, divisor)) || (resource === 'cpu' ? 1000 : 1);
  return String(Math.ceil(resourceCount(validResources(amounts), resource) / unit));
}
