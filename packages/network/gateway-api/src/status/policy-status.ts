import { objectKey, semanticEqual } from '@trireme/api-machinery';
import type { RoutingView } from '@trireme/http-routing';
import { services } from '@trireme/schema/resources';
import { attachedRoutes } from '../attach-route.ts';
import { policyAt, policyState, serviceTargets } from '../backend-tls.ts';
import { type Finding, problem } from '../finding.ts';
import type { BackendTLSPolicy, PolicyStatus } from '../kinds/backend-tls-policy.ts';
import type { Gateway } from '../kinds/gateway.ts';
import { gatewayGroup } from '../kinds/resources.ts';
import type { BackendReference } from '../kinds/shared.ts';
import { createListenerLookup } from '../listeners.ts';
import { gatewayController, oldestFirst } from '../managed-gateways.ts';
import { namespaceOf } from '../references.ts';
import { withFindings } from './conditions.ts';

/** The limit of the schema. */
const maxAncestors = 16;

/** The status of a policy, for each Gateway that routes to its Services. Ancestors of other controllers stay as they are. */
export function policyStatus(view: RoutingView, policy: BackendTLSPolicy, nowIso: string): PolicyStatus {
  const before = policy.status?.ancestors ?? [];
  const others = before.filter(({ controllerName }) => controllerName !== gatewayController);
  const { accepted, resolvedRefs } = policyState(view, policy);
  const findings = [
    ['Accepted', targetProblem(view, policy) ?? accepted],
    ['ResolvedRefs', resolvedRefs],
  ] as const;
  const own = gatewaysUsing(view, policy).map(({ metadata: { name, namespace } }) => {
    const ancestorRef = { group: gatewayGroup, kind: 'Gateway', name, namespace };
    const known = before.find(
      (each) => each.controllerName === gatewayController && semanticEqual(each.ancestorRef, ancestorRef),
    );
    const conditions = withFindings(known?.conditions, findings, policy.metadata.generation, nowIso);
    return { ancestorRef, controllerName: gatewayController, conditions };
  });
  return { ancestors: [...others, ...own].slice(0, maxAncestors) };
}

function gatewaysUsing(view: RoutingView, policy: BackendTLSPolicy): readonly Gateway[] {
  const names = serviceTargets(policy).map(({ name }) => name);
  const using = attachedRoutes(view, createListenerLookup(view)).filter(({ route }) => {
    const references = (route.spec.rules ?? []).flatMap(
      ({ backendRefs = [] }): readonly BackendReference[] => backendRefs,
    );
    const isTarget = (each: BackendReference): boolean =>
      names.includes(each.name) && namespaceOf(route, each) === policy.metadata.namespace;
    return route.kind !== 'UDPRoute' && references.some(isTarget);
  });
  return [...new Set(using.flatMap(({ listeners }) => listeners.map(({ state }) => state.gateway)))].sort(oldestFirst);
}

function targetProblem(view: RoutingView, policy: BackendTLSPolicy): Finding | undefined {
  const { namespace } = policy.metadata;
  for (const { name, sectionName } of serviceTargets(policy)) {
    const ports = view.get(services, name, namespace)?.spec.ports;
    if (!ports) return problem('TargetNotFound', `Service ${name} does not exist`);
    if (sectionName !== undefined && !ports.some((port) => port.name === sectionName)) {
      return problem('TargetNotFound', `Service ${name} has no port with the name ${sectionName}`);
    }
    const first = policyAt(view, { name, namespace }, sectionName);
    if (first && first !== policy)
      return problem('Conflicted', `the older BackendTLSPolicy ${objectKey(first)} applies to Service ${name}`);
  }
  return undefined;
}
