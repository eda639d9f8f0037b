import type { RoutingView } from '@trireme/http-routing';
import { attachedRoutes } from '../attach-route.ts';
import { type Finding, fine, problem } from '../finding.ts';
import { covers } from '../hosts.ts';
import type { ListenerStatus } from '../kinds/gateway.ts';
import type { ListenerLookup, ListenerState } from '../listeners.ts';
import { withFindings } from './conditions.ts';

/** The statuses of the listeners of one Gateway or ListenerSet. `noteOf` gives the message of a listener that is served. */
export function listenerStatuses(
  view: RoutingView,
  states: readonly ListenerState[],
  { listenersOf, noteOf }: { readonly listenersOf: ListenerLookup; noteOf(state: ListenerState): string },
  nowIso: string,
): readonly ListenerStatus[] {
  const routes = attachedRoutes(view, listenersOf);
  return states.map((state) => {
    const { gateway, owner, listener, accepted, resolvedRefs, supportedKinds, served, conflict } = state;
    const before = owner.status?.listeners?.find(({ name }) => name === listener.name)?.conditions;
    const notServed = conflict ?? problem('Invalid', accepted.message || resolvedRefs.message);
    const findings = [
      ['Accepted', accepted],
      ['ResolvedRefs', resolvedRefs],
      ['Conflicted', conflict ? { ...conflict, ok: true } : { ...fine('NoConflicts'), ok: false }],
      ['Programmed', served ? fine('Programmed', noteOf(state)) : notServed],
      ['OverlappingTLSConfig', overlapOf(state, listenersOf(gateway))],
    ] as const;
    return {
      name: listener.name,
      supportedKinds,
      attachedRoutes: routes.filter(({ listeners }) => listeners.some((each) => each.state === state)).length,
      conditions: withFindings(before, findings, owner.metadata.generation, nowIso),
    };
  });
}

/** Clients reuse a connection for other hosts of its certificate, so requests can reach a listener that is made for another host. */
function overlapOf({ listener, host }: ListenerState, all: readonly ListenerState[]): Finding | undefined {
  if (listener.protocol !== 'HTTPS') return undefined;
  const other = all.find(
    (each) =>
      each.listener !== listener &&
      each.listener.protocol === 'HTTPS' &&
      each.listener.port === listener.port &&
      (covers(each.host, host) || covers(host, each.host)),
  );
  return other && fine('OverlappingHostnames', `listener ${other.listener.name} has some of the same host names`);
}
