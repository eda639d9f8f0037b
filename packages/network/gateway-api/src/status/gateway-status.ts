import type { RoutingView } from '@trireme/http-routing';
import { clientCertificateOf } from '../certificates.ts';
import { type Finding, fine, problem } from '../finding.ts';
import type { Gateway, GatewayStatus } from '../kinds/gateway.ts';
import { createListenerLookup, type ListenerState } from '../listeners.ts';
import { refusalOf } from '../managed-gateways.ts';
import { requestedAddresses } from '../placement/own-service.ts';
import { type Reach, reachOf } from '../placement/reach.ts';
import { withFindings } from './conditions.ts';
import { listenerStatuses } from './listener-statuses.ts';

/** The limit of the schema. */
const maxAddresses = 16;

/** The status of a managed Gateway. */
export function gatewayStatus(view: RoutingView, gateway: Gateway, nowIso: string): GatewayStatus {
  const { status, metadata } = gateway;
  const listenersOf = createListenerLookup(view);
  const all = listenersOf(gateway);
  const own = all.filter(({ owner }) => owner === gateway);
  const reach = reachOf(view, gateway, listenersOf);
  const accepted = acceptance(gateway, own);
  const wanted = requestedAddresses(gateway);
  const addresses = reach.addresses.filter(({ value = '' }) => wanted.length === 0 || wanted.includes(value));
  const findings = [
    ['Accepted', accepted],
    ['Programmed', accepted.ok ? programming(gateway, all, reach) : problem('Invalid', accepted.message)],
    ['ResolvedRefs', references(view, gateway, own)],
    ['InsecureFrontendValidationMode', insecureMode(all)],
  ] as const;
  const sets = new Set(all.filter(({ owner, served }) => served && owner !== gateway).map(({ owner }) => owner));
  const { attachedListenerSets: _, ...kept } = status ?? {};
  return {
    ...kept,
    addresses: accepted.ok ? addresses.slice(0, maxAddresses) : [],
    conditions: withFindings(status?.conditions, findings, metadata.generation, nowIso),
    listeners: listenerStatuses(view, own, { listenersOf, noteOf: reach.noteOf }, nowIso),
    // Definitions of older releases would drop the field, and so the status would never be current.
    ...(gateway.spec.allowedListeners && { attachedListenerSets: sets.size }),
  };
}

function acceptance(gateway: Gateway, listeners: readonly ListenerState[]): Finding {
  const refusal = refusalOf(gateway);
  if (refusal) return refusal;
  const refused = listeners.filter(({ accepted }) => !accepted.ok);
  if (refused.length === 0) return fine('Accepted');
  const names = refused.map(({ listener }) => listener.name).join(', ');
  const message = `listeners that are not accepted: ${names}`;
  return { ok: refused.length < listeners.length, reason: 'ListenersNotValid', message };
}

function programming(
  gateway: Gateway,
  listeners: readonly ListenerState[],
  { addresses, service, noteOf }: Reach,
): Finding {
  const missing = requestedAddresses(gateway).find((wanted) => !addresses.some(({ value }) => value === wanted));
  if (missing)
    return problem(
      'AddressNotUsable',
      `${missing} is not an address of ${service ? `Service ${service}` : "this cluster's gateways"}`,
    );
  const served = listeners.filter((state) => state.served);
  if (served.length === 0) return problem('Invalid', 'no listener can be served');
  if (addresses.length === 0) {
    return problem(
      'AddressNotAssigned',
      service ? `Service ${service} has no address yet` : 'no node serves the gateway yet',
    );
  }
  return fine(
    'Programmed',
    served.flatMap((state) => (noteOf(state) ? [`listener ${state.listener.name}: ${noteOf(state)}`] : [])).join('. '),
  );
}

function references(view: RoutingView, gateway: Gateway, listeners: readonly ListenerState[]): Finding {
  const client = clientCertificateOf(view, gateway);
  if (client && 'reason' in client) return client;
  const unresolved = listeners.find(({ resolvedRefs }) => !resolvedRefs.ok);
  if (!unresolved) return fine('ResolvedRefs');
  return problem('ListenersNotResolved', `listener ${unresolved.listener.name}: ${unresolved.resolvedRefs.message}`);
}

function insecureMode(listeners: readonly ListenerState[]): Finding | undefined {
  const open = listeners.find(({ clients }) => clients?.mode === 'unchecked');
  return (
    open && fine('ConfigurationChanged', `port ${open.listener.port} also serves clients without a valid certificate`)
  );
}
