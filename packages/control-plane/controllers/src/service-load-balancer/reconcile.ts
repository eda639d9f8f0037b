import { hasFinalizer } from '@trireme/api-machinery';
import { parseAddressRange } from '@trireme/base';
import { hostPortsOf } from '@trireme/rules/pods';
import { endpointslices, leases, nodes, pods, services } from '@trireme/schema/resources';
import type { Node, Service } from '@trireme/schema/types/core/v1';
import { eventAction } from '../actions.ts';
import { type Action, type Controller, type View, watchFacts, watchOf } from '../controller.ts';
import { isAvailable } from './available-nodes.ts';
import { type Assignments, cleanupFinalizer, isMarkedBy, needsCleanup, wantsAddresses } from './balanced-service.ts';
import { assignNodeAddresses } from './node-addresses.ts';
import { createPulseReader, pulseCheckMs } from './node-pulses.ts';
import { assignPoolAddresses } from './pool-addresses.ts';
import { assignActions, cleanUpActions } from './service-actions.ts';

/**
 * The addresses for Services. 'nodes': those of the nodes, which all Services share. 'off': another program gives addresses, and
 * this controller takes back its own. A list: ranges such as '10.0.0.100-10.0.0.120' or '10.0.1.0/28', with an address for each
 * Service.
 */
export type LoadBalancerAddresses = 'nodes' | 'off' | readonly string[];

const name = 'service';
/** One key for all Services: an address or a port that one takes is taken for all others at once. */
const everyService = 'all';
const reportAgainMs = 300_000;

/** Gives addresses to Services of type LoadBalancer, like the service controller of a cloud. The nodes' proxies serve them. */
export function createServiceLoadBalancerController(addresses: LoadBalancerAddresses = 'nodes'): Controller {
  const assign = assignerFor(addresses);
  let reported: Reports = new Map();
  return {
    name,
    reads: [services, nodes, endpointslices, pods, leases],
    watches: [
      watchOf(services, (service, _, old) => (concerns(service) || (old && concerns(old)) ? [everyService] : [])),
      watchFacts(nodes, factsOf, () => [everyService]),
      // A port that a pod has on its node is free once the pod is gone.
      watchOf(pods, (pod, _, old) => (!old && hostPortsOf(pod).length > 0 ? [everyService] : [])),
      watchOf(endpointslices, ({ metadata }, view) => {
        const service = view.get(services, metadata.labels?.['kubernetes.io/service-name'] ?? '', metadata.namespace);
        return service?.spec.externalTrafficPolicy === 'Local' && wantsAddresses(service) ? [everyService] : [];
      }),
    ],
    reconcile(_, view, nowMs, monotonicMs = nowMs) {
      const all = view.list(services);
      const leaving = all.filter(
        addresses === 'off' ? (service) => isMarkedBy(service, `${name}-controller`) : needsCleanup,
      );
      const assignments = assign(all.filter(wantsAddresses), view, monotonicMs);
      const { reports, events } = reportPending(assignments, reported, nowMs);
      reported = reports;
      const actions = [
        ...leaving.flatMap(cleanUpActions),
        ...[...assignments].flatMap(([service, assignment]) => assignActions(service, assignment)),
        ...events,
      ];
      const usesPool = typeof addresses !== 'string' && assignments.size > 0;
      const reportMs = reports.size > 0 ? reportAgainMs : undefined;
      return { actions, requeueAfterMs: usesPool ? pulseCheckMs : reportMs };
    },
  };
}

function assignerFor(
  addresses: LoadBalancerAddresses,
): (wanting: readonly Service[], view: View, monotonicMs: number) => Assignments {
  if (addresses === 'off') return () => new Map();
  if (addresses === 'nodes') return assignNodeAddresses;
  const pool = addresses.map(parseAddressRange);
  const readPulses = createPulseReader();
  return (wanting, view, monotonicMs) => assignPoolAddresses(wanting, view, pool, readPulses(view, monotonicMs));
}

/** The last event about a missing address, by the uid of its Service. */
type Reports = ReadonlyMap<string, { readonly message: string; readonly atMs: number }>;

/** Reports a missing address when its reason appears, and again while it lasts, because events expire. */
function reportPending(
  assignments: Assignments,
  before: Reports,
  nowMs: number,
): { readonly reports: Reports; readonly events: readonly Action[] } {
  const reports = new Map<string, { readonly message: string; readonly atMs: number }>();
  const events: Action[] = [];
  for (const [service, assignment] of assignments) {
    const { reason, message } =
      assignment.type === 'pending' ? assignment : { reason: 'RequestedAddressIgnored', message: assignment.warning };
    if (message === undefined) continue;
    const { uid = '' } = service.metadata;
    const last = before.get(uid);
    const isKnown = last?.message === message && nowMs < last.atMs + reportAgainMs;
    reports.set(uid, isKnown ? last : { message, atMs: nowMs });
    if (!isKnown) events.push(eventAction(service, 'Warning', reason, message));
  }
  return { reports, events };
}

function concerns(service: Service): boolean {
  return service.spec.type === 'LoadBalancer' || hasFinalizer(service, cleanupFinalizer);
}

/** Heartbeats update nodes all the time. */
function factsOf(node: Node): unknown {
  return [isAvailable(node), node.status?.addresses];
}
