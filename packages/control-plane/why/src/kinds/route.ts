import { getOwn } from '@trireme/base';
import { type AnyRoute, gatewayController } from '@trireme/gateway-api';
import { services } from '@trireme/schema/resources';
import { evidenceRights } from '@trireme/telemetry';
import { withRouteEvidence } from '../evidence/route-answers.ts';
import { distinct, type Finding, failing, waiting, withDetails } from '../finding.ts';
import { explainAnyKind } from '../general/any-kind.ts';
import { referencesOf } from '../general/references.ts';
import { statusSigns } from '../general/status-signs.ts';
import type { Inquiry } from '../inquiry.ts';
import { accessTo } from '../network/policies.ts';
import { withoutDataPath } from '../network/simulated-network.ts';
import { collect, get, type Reading } from '../reads.ts';
import { closedByPolicies } from './ingress-policies.ts';

/** The reasons of the Gateway API that are first causes, whatever the state of the other objects. */
const refusals: Readonly<Record<string, readonly [message: string, next: string]>> = {
  NotAllowedByListeners: [
    'is not accepted: its Gateway takes no routes of this namespace or kind',
    'Set allowedRoutes in a listener of the Gateway. By default it takes only the routes of its own namespace.',
  ],
  NoMatchingListenerHostname: [
    'is not accepted: no listener of its Gateway has one of its hostnames',
    'Correct spec.hostnames, or the hostname of a listener.',
  ],
  NoMatchingParent: [
    'is not accepted: its Gateway has no listener of that name or port',
    'Correct sectionName or port in spec.parentRefs.',
  ],
  RefNotPermitted: [
    'names an object of another namespace, which no ReferenceGrant permits',
    'Create a ReferenceGrant in the namespace of that object.',
  ],
};

/** Explains a Gateway or a route of any kind. */
export function* explainGatewayApi(object: AnyRoute, inquiry: Inquiry): Reading<Finding> {
  const finding = yield* explainAnyKind(object, inquiry);
  const refused = statusSigns(object).find(
    ({ state, reason }) => state === 'failing' && Object.hasOwn(refusals, reason),
  );
  const [message, next] = getOwn(refusals, refused?.reason ?? '') ?? [];
  if (refused && message && finding.reason !== 'NotObserved')
    return failing(object, refused.reason, message, { details: finding.details, next });
  const lacksOnlyAddress = statusSigns(object).every(
    ({ state, reason }) => state === 'ok' || reason === 'AddressNotAssigned',
  );
  const simulated = finding.reason === 'ConditionUnmet' && lacksOnlyAddress && (yield* withoutDataPath(object));
  // That is no cause of the trouble of a route.
  if (simulated) return inquiry.isSubject ? simulated : { ...simulated, state: 'ok' };
  if (object.kind === 'Gateway' && finding.state === 'ok')
    return withDetails(finding, [
      'not checked: its answers and certificates. To check them, ask about one of its routes',
    ]);
  if (finding.state === 'failing' || !object.kind.endsWith('Route')) return finding;
  if (!object.spec?.parentRefs?.length)
    return failing(object, 'NoParent', 'names no Gateway, so it gets no requests', { next: 'Set spec.parentRefs.' });
  if (finding.reason === 'NoStatus')
    return waiting(object, 'NoStatus', 'is accepted by no Gateway yet', {
      next: 'Check that the controller of its Gateway runs, and supports this kind.',
    });
  const isOurs = object.status?.parents?.some(({ controllerName }) => controllerName === gatewayController);
  const causes = yield* collect(referencesOf(object), function* ({ kinds: [kind], name, namespace, port }) {
    const service =
      kind === services.kind ? yield* get(services, name, namespace ?? object.metadata.namespace) : undefined;
    if (typeof service !== 'object' || typeof port !== 'number') return [];
    return isOurs
      ? yield* closedByPolicies(service, port, object.kind === 'UDPRoute' ? 'UDP' : undefined)
      : (yield* accessTo(service)).causes;
  });
  if (causes.length === 0)
    return isOurs && getOwn(evidenceRights, object.kind)
      ? yield* withRouteEvidence(object, finding, [], inquiry)
      : finding;
  return waiting(object, 'RoutesAffected', 'depends on objects that are not in order', {
    causes: distinct([...causes, ...(finding.causes ?? [])]),
  });
}
