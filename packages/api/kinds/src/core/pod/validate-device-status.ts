import type { FieldPath } from '@trireme/api-machinery';
import { dnsLabelErrors, dnsSubdomainErrors, fieldErrors } from '@trireme/api-machinery';
import { getOwn, utf8Length } from '@trireme/base';
import { containersOf } from '@trireme/rules/pods';
import type {
  Container,
  Pod,
  PodExtendedResourceClaimStatus,
  PodSpec,
  ResourceHealth,
} from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';
import { mustBeOneOfIfSet, mustBeSetAndFit, mustFit, mustFitIfGiven } from '../../field-rules.ts';

const maxMessageBytes = 1024;

/** The claims and devices in the status of a pod must be those that its spec asks for. */
export function* validateDeviceStatus(pod: Pod, path: FieldPath): Findings {
  const { spec, status = {} } = pod;
  yield* validateClaims(pod, path.child('resourceClaimStatuses'));
  const extended = status.extendedResourceClaimStatus;
  if (extended) yield* validateExtendedClaim(extended, spec, path.child('extendedResourceClaimStatus'));
  for (const [list, containers] of [
    ['containerStatuses', spec.containers],
    ['initContainerStatuses', spec.initContainers],
  ] as const) {
    for (const [i, { name, allocatedResourcesStatus: resources = [] }] of (status[list] ?? []).entries()) {
      for (const [j, resource] of resources.entries()) {
        const field = path.child(list).index(i).child('allocatedResourcesStatus').index(j);
        const container = containers?.find((other) => other.name === name);
        if (container) yield* mustBeRequested(resource.name, container, extended, field.child('name'));
        yield* validateHealth(resource.resources ?? [], field.child('resources'));
      }
    }
  }
  for (const [i, { allocatedResourcesStatus }] of (status.ephemeralContainerStatuses ?? []).entries()) {
    if (!allocatedResourcesStatus?.length) continue;
    yield fieldErrors.forbidden(
      path.child('ephemeralContainerStatuses').index(i).child('allocatedResourcesStatus'),
      'must not be specified in container status',
    );
  }
}

function* validateClaims({ spec, status }: Pod, path: FieldPath): Findings {
  const seen = new Set<string>();
  for (const [i, { name, resourceClaimName }] of (status?.resourceClaimStatuses ?? []).entries()) {
    const field = path.index(i).child('name');
    if (!spec.resourceClaims?.some((claim) => claim.name === name))
      yield fieldErrors.invalid(field, name, 'must match the name of an entry in `spec.resourceClaims`');
    if (seen.has(name)) yield fieldErrors.duplicate(field, name);
    seen.add(name);
    yield* mustFitIfGiven(dnsSubdomainErrors, path.index(i).child('resourceClaimName'), resourceClaimName);
  }
}

function* validateExtendedClaim(
  { requestMappings, resourceClaimName }: PodExtendedResourceClaimStatus,
  spec: PodSpec,
  path: FieldPath,
): Findings {
  const list = path.child('requestMappings');
  if (requestMappings.length === 0) yield fieldErrors.required(list, 'at least one request mapping is required');
  const seen = new Set<string>();
  for (const [i, { containerName, resourceName, requestName }] of requestMappings.entries()) {
    const container = containersOf(spec).find(({ name }) => name === containerName);
    if (!container) {
      yield fieldErrors.invalid(
        list.index(i).child('containerName'),
        containerName,
        'must match the name of an entry in spec.initContainers.name or spec.containers.name',
      );
    } else if (!requests(container, resourceName)) {
      const message =
        'must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests';
      yield fieldErrors.invalid(list.index(i).child('resourceName'), resourceName, message);
    }
    // As upstream, without the index.
    yield* mustFit(dnsLabelErrors, path.child('requestName'), requestName);
    const key = `${containerName} ${resourceName} ${requestName}`;
    for (const [name, value] of seen.has(key) ? Object.entries({ containerName, resourceName, requestName }) : []) {
      yield fieldErrors.duplicate(list.index(i).child(name), value);
    }
    seen.add(key);
  }
  yield* mustBeSetAndFit(dnsSubdomainErrors, path.child('resourceClaimName'), resourceClaimName);
}

const requests = ({ resources }: Container, name: string): boolean => getOwn(resources?.requests, name) !== undefined;

function* mustBeRequested(
  name: string,
  container: Container,
  extended: PodExtendedResourceClaimStatus | undefined,
  path: FieldPath,
): Findings {
  if (!name.startsWith('claim:')) {
    if (!requests(container, name))
      yield fieldErrors.invalid(path, name, "must match one of the container's resource requests");
    return;
  }
  const uses = [
    ...(container.resources?.claims ?? []),
    ...(extended?.requestMappings ?? [])
      .filter(({ containerName }) => containerName === container.name)
      .map(({ requestName }) => ({ name: extended?.resourceClaimName, request: requestName })),
  ];
  if (uses.some((use) => name === `claim:${use.name}${use.request ? `/${use.request}` : ''}`)) return;
  const message =
    "must match one of the container's resource claims as 'claim:<claimName>/<requestName>' when container.resources.claims[*].request is set or 'claim:<claimName>' when it is empty";
  yield fieldErrors.invalid(path, name, message);
}

function* validateHealth(devices: readonly ResourceHealth[], path: FieldPath): Findings {
  const seen = new Set<string>();
  for (const [i, { resourceID, health = '', message }] of devices.entries()) {
    const item = path.index(i);
    yield* mustBeOneOfIfSet(item.child('health'), health, ['Healthy', 'Unhealthy', 'Unknown']);
    if (message === '') yield fieldErrors.required(item.child('message'), 'must be non-empty if specified');
    if (utf8Length(message ?? '') > maxMessageBytes) yield fieldErrors.tooLong(item.child('message'), maxMessageBytes);
    if (seen.has(resourceID)) yield fieldErrors.duplicate(item.child('resourceID'), resourceID);
    seen.add(resourceID);
  }
}
