import { semanticEqual } from '@trireme/api-machinery';
import type { RoutingView } from '@trireme/http-routing';
import { type Attachment, attachmentsOf } from '../attach-route.ts';
import { type Finding, fine, problem } from '../finding.ts';
import type { RouteParentStatus, RouteStatus } from '../kinds/shared.ts';
import { gatewayController } from '../managed-gateways.ts';
import { invalidPolicy } from '../routes/backends.ts';
import { type AnyRoute, type RouteRules, routeRules } from '../routes/route-rules.ts';
import { withFindings } from './conditions.ts';

/** The status of a route. Parents of other controllers stay as they are. */
export function routeStatus(view: RoutingView, route: AnyRoute, nowIso: string): RouteStatus {
  const before = route.status?.parents ?? [];
  const others = before.filter(({ controllerName }) => controllerName !== gatewayController);
  const attachments = attachmentsOf(view, route);
  if (attachments.length === 0) return { parents: others };
  const rules = routeRules(view, route);
  const own = attachments.map((attachment): RouteParentStatus => {
    const { parentRef } = attachment;
    const known = before.find(
      (each) => each.controllerName === gatewayController && semanticEqual(each.parentRef, parentRef),
    );
    const findings = findingsOf(attachment, rules);
    const kept = known?.conditions.filter(({ type }) => type !== partial || findings.some(([each]) => each === type));
    const conditions = withFindings(kept, findings, route.metadata.generation, nowIso);
    return { parentRef, controllerName: gatewayController, conditions };
  });
  return { parents: [...others, ...own] };
}

const partial = 'PartiallyInvalid';

function findingsOf(
  { accepted }: Attachment,
  { rules, dropped, unresolved }: RouteRules,
): readonly (readonly [type: string, finding: Finding])[] {
  // A BackendTLSPolicy reports its problems in its own status.
  const resolvedRefs = unresolved.find(({ reason }) => reason !== invalidPolicy) ?? fine('ResolvedRefs');
  const references = ['ResolvedRefs', resolvedRefs] as const;
  if (!accepted.ok || dropped.length === 0) return [['Accepted', accepted], references];
  const message = dropped.join('; ');
  if (rules.length === 0) return [['Accepted', problem('UnsupportedValue', message)], references];
  // The specification prescribes the beginning of the message.
  return [['Accepted', accepted], references, [partial, fine('UnsupportedValue', `Dropped Rule: ${message}`)]];
}
