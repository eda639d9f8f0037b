import { resourceCount } from '@trireme/api-machinery';
import { deviceClaimsOf, extendedClaimOf, resourcesOfClasses } from '@trireme/rules/devices';
import { podRequests } from '@trireme/rules/pods';
import { deviceclasses, resourceclaims, resourceclaimtemplates } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { lastWarning } from '../events.ts';
import { type Finding, failing, waiting } from '../finding.ts';
import { followName, type Inquiry } from '../inquiry.ts';
import { deviceShortage } from '../kinds/device-claim.ts';
import { collect, list, type Reading } from '../reads.ts';
import { present } from '../wording.ts';

/** A finding if one of its ResourceClaims keeps a pod from a node. */
export function* awaitedDevices(pod: Pod, inquiry: Inquiry): Reading<Finding | undefined> {
  const { namespace } = pod.metadata;
  const claims = deviceClaimsOf(pod).filter(({ entry }) => entry);
  const causes = yield* collect(claims, ({ entry, name }) => {
    if (name) return followName(inquiry, resourceclaims, name, namespace);
    const template = pod.spec.resourceClaims?.find((each) => each.name === entry)?.resourceClaimTemplateName;
    return followName(inquiry, resourceclaimtemplates, template ?? '', namespace);
  });
  const message = 'gets no node without its devices';
  if (causes.length > 0) return waiting(pod, 'DevicesPending', message, { causes });
  if (claims.every(({ name }) => name)) return undefined;
  const refusal = yield* lastWarning(pod, 'FailedResourceClaimCreation');
  if (!refusal) return waiting(pod, 'DevicesPending', 'waits for its ResourceClaims to be created');
  return failing(pod, 'ClaimNotCreated', 'gets no ResourceClaim from its template', {
    details: present(refusal.message),
    next: 'Remove the cause of this refusal, such as a full ResourceQuota. The controller keeps trying.',
  });
}

/** Why device classes have no devices for the extended resources of a pod. */
export function* missingClassDevices(pod: Pod): Reading<readonly Finding[]> {
  const requests = podRequests(pod);
  const names = [...requests.keys()].filter((name) => name.includes('/'));
  const classes = names.length > 0 ? ((yield* list(deviceclasses)) ?? []) : [];
  const wanted = resourcesOfClasses(new Map(names.map((name) => [name, resourceCount(requests, name)])), () => classes);
  const shortage = wanted.size > 0 && (yield* deviceShortage(extendedClaimOf(pod, wanted).claim));
  return shortage ? [shortage] : [];
}
