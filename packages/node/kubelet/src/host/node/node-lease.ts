import { isStatus, microTimeText, withAnnotations } from '@trireme/api-machinery';
import { type NextRun, RetryLoop } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ClientDeps } from '@trireme/client';
import { fencingOf, nodeLeaseNamespace as namespace, withFencing } from '@trireme/rules/nodes';
import { leases } from '@trireme/schema/resources';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Node } from '@trireme/schema/types/core/v1';
import { callApi } from '../call-api.ts';
import type { DiskAge } from '../volumes/identity/disk-age.ts';
import type { PodFencing } from './pod-fencing.ts';

/** The heartbeat of the node: a Lease that is renewed four times within its duration. */
export interface NodeLease {
  /** Renews the Lease now, and regularly from then on. */
  renew(): void;
  /** Resolves after the first renewal, or at the stop. */
  whenRenewed(): Promise<void>;
  stop(): Promise<void>;
}

export interface NodeLeaseDeps extends ClientDeps {
  readonly fencing: PodFencing | undefined;
  readonly diskAge?: Pick<DiskAge, 'share'> | undefined;
}

const diskAgeAnnotation = 'trireme.dev/disk-age';

export function createNodeLease(
  deps: NodeLeaseDeps,
  nodeName: string,
  currentNode: () => Node | undefined,
  durationSeconds: number,
): NodeLease {
  const { client, time, random, logger, fencing } = deps;
  const resource = client.resource(leases);
  const first = Promise.withResolvers<void>();
  let held: Lease | undefined;

  const renewed = (lease: Lease | undefined): Lease => {
    const uid = currentNode()?.metadata.uid;
    const owners = uid ? { ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: nodeName, uid }] } : {};
    return {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { ...lease?.metadata, name: nodeName, namespace, ...owners },
      spec: { holderIdentity: nodeName, leaseDurationSeconds: durationSeconds, renewTime: microTimeText(time.now()) },
    };
  };

  const run = async (): Promise<NextRun> => {
    const current = held ?? (await readLease(deps, nodeName));
    held = undefined;
    const record = await fencing?.beforeRenewal(fencingOf(current));
    const sentAtMs = time.monotonic();
    const age = deps.diskAge?.share(current?.metadata.annotations?.[diskAgeAnnotation]);
    const next = withFencing(withAnnotations(renewed(current), { [diskAgeAnnotation]: age }), record);
    held = await callApi(time, 'write the lease', (signal) =>
      current ? resource.update(next, { signal }) : resource.create(next, { signal }),
    );
    const hasNews = await fencing?.afterRenewal(record, sentAtMs);
    first.resolve();
    return hasNews ? 'now' : { afterMs: ((durationSeconds * 1000) / 4) * (1 + 0.04 * random.float()) };
  };

  const renewals = new RetryLoop(time, {
    run,
    onFailure(error) {
      logger.log('warn', 'renewing the lease of the node failed and will be retried', { error: messageOf(error) });
    },
    retry: { initialMs: 1000, maxMs: 1000 },
  });

  return {
    renew: () => renewals.wake(),
    whenRenewed: () => first.promise,
    async stop() {
      first.resolve();
      await renewals.stop();
      fencing?.stop();
    },
  };
}

async function readLease({ client, time }: NodeLeaseDeps, name: string): Promise<Lease | undefined> {
  try {
    return await callApi(time, 'read the lease', (signal) =>
      client.resource(leases).get({ name, namespace }, { signal }),
    );
  } catch (error) {
    if (isStatus(error, 'NotFound')) return undefined;
    throw error;
  }
}
