import type { RoutingView } from '@trireme/http-routing';
import { type Finding, fine, problem } from '../finding.ts';
import type { Gateway, ListenerSet, ListenerSetStatus } from '../kinds/gateway.ts';
import { gatewayAt } from '../listener-sets.ts';
import { createListenerLookup, type ListenerState } from '../listeners.ts';
import { refusalOf } from '../managed-gateways.ts';
import { reachOf } from '../placement/reach.ts';
import { withFindings } from './conditions.ts';
import { listenerStatuses } from './listener-statuses.ts';

/** Undefined if the parent is no Gateway of this controller. */
export function listenerSetStatus(view: RoutingView, set: ListenerSet, nowIso: string): ListenerSetStatus | undefined {
  const gateway = gatewayAt(view, set, set.spec.parentRef);
  if (!gateway) return undefined;
  const listenersOf = createListenerLookup(view);
  const states = listenersOf(gateway).filter(({ owner }) => owner === set);
  const { addresses, noteOf } = reachOf(view, gateway, listenersOf);
  const accepted = acceptance(gateway, states);
  const programmed =
    addresses.length > 0 ? fine('Programmed') : problem('ParentNotProgrammed', 'the Gateway has no address yet');
  const findings = [
    ['Accepted', accepted],
    ['Programmed', accepted.ok ? programmed : accepted],
  ] as const;
  return {
    conditions: withFindings(set.status?.conditions, findings, set.metadata.generation, nowIso),
    listeners: listenerStatuses(view, states, { listenersOf, noteOf }, nowIso),
  };
}

function acceptance(gateway: Gateway, states: readonly ListenerState[]): Finding {
  if (states.length === 0)
    return problem('NotAllowed', 'spec.allowedListeners of the Gateway does not allow this namespace');
  const refusal = refusalOf(gateway);
  if (refusal) return problem('ParentNotAccepted', refusal.message);
  const invalid = states.filter(({ served }) => !served).map(({ listener }) => listener.name);
  if (invalid.length === 0) return fine('Accepted');
  return {
    ok: invalid.length < states.length,
    reason: 'ListenersNotValid',
    message: `listeners that are not served: ${invalid.join(', ')}`,
  };
}
