import { type RoutingView, unmetAnnotations } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import { attachmentsOf } from './attach-route.ts';
import { backendtlspolicies, gatewayGroup, routeResources } from './kinds/resources.ts';
import { managedGateways } from './managed-gateways.ts';
import { invalidPolicy } from './routes/backends.ts';
import { type AnyRoute, routeRules } from './routes/route-rules.ts';

/** Fields of rules in the experimental channel. */
const ignoredFields = ['retry', 'sessionPersistence'];

/** The settings of a route that have no effect at our Gateways. Missing objects are left out, because they are often created next. */
function routeWarnings(route: AnyRoute, view: RoutingView): readonly string[] {
  if (attachmentsOf(view, route).length === 0) return [];
  const { dropped, unresolved } = routeRules(view, route);
  const annotations = unmetAnnotations(route.metadata.annotations).filter(({ type }) => type === 'ignored');
  const fields = ignoredFields.filter((field) => route.spec.rules?.some((rule) => field in rule));
  return [
    ...unresolved.flatMap(({ reason, message }) =>
      ['BackendNotFound', 'RefNotPermitted', invalidPolicy].includes(reason) ? [] : [message],
    ),
    ...dropped.map((text) => `${text}; the rule is left out`),
    ...annotations.map(({ key }) => `annotation "${key}" has no effect`),
    ...fields.map((field) => `${field} of a rule has no effect`),
  ];
}

function policyWarnings({ kind }: ApiObject, view: RoutingView): readonly string[] {
  return managedGateways(view).length > 0 ? [`a ${kind} has no effect on the Gateways that Trireme serves`] : [];
}

/** Trireme reads only one version. */
function versionWarnings(object: ApiObject, view: RoutingView): readonly string[] {
  return object.apiVersion === `${gatewayGroup}/${backendtlspolicies.version}` ? [] : policyWarnings(object, view);
}

/** The warnings for clients that write objects of the Gateway API, by resource. */
export const gatewayWarnings = [
  ...routeResources.map((ref) => ({ ref, warnings: routeWarnings })),
  { ref: backendtlspolicies, warnings: versionWarnings },
  { ref: { group: 'gateway.networking.x-k8s.io', resource: 'xbackendtrafficpolicies' }, warnings: policyWarnings },
];
