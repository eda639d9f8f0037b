import { semanticEqual, withAnnotations } from '@trireme/api-machinery';
import { claimNamesOf } from '@trireme/rules/pods';
import {
  bindingAnnotations,
  isReplicated,
  isReservedFor,
  isUsableOn,
  replicaOfferOf,
  reserveVolume,
} from '@trireme/rules/volumes';
import {
  csidrivers,
  csistoragecapacities,
  persistentvolumeclaims,
  persistentvolumes,
  storageclasses,
} from '@trireme/schema/resources';
import { integer, record } from '@trireme/schema/terms';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import type { CSIDriver } from '@trireme/schema/types/storage/v1';
import { anyHint, type ObjectChange, objectHint } from '../../framework/cluster-change.ts';
import type { NodeInfo } from '../../framework/node-info.ts';
import { definePlugin, type PreBind } from '../../framework/plugin.ts';
import { definePluginFactory } from '../../framework/plugin-factory.ts';
import type { ObjectReader, ReservedObject } from '../../framework/reserved-objects.ts';
import { usesClaim } from '../../framework/uses-claim.ts';
import { type ClaimOptions, chooseVolumes, optionsOf, type VolumeChoice } from './choose-volumes.ts';
import { claimsOf, isBound, volumeOf } from './pod-claims.ts';
import { hasGrown } from './storage-capacity.ts';

interface State {
  readonly bound: readonly PersistentVolumeClaim[];
  readonly waiting: readonly ClaimOptions[];
  readonly objects: ObjectReader;
}

/**
 * Places a pod where its volumes are or can be. Claims that wait for their first consumer get a volume on the chosen node: an
 * existing one is reserved, or a provisioner is told the node. The pod is bound once all its claims are.
 */
export const volumeBinding = definePluginFactory<{ readonly bindTimeoutSeconds?: number }>({
  name: 'VolumeBinding',
  argsSchema: record({ bindTimeoutSeconds: integer(0) }),
  create: ({ bindTimeoutSeconds = 600 }) =>
    definePlugin<State>({
      name: 'VolumeBinding',
      reads: [persistentvolumeclaims, persistentvolumes, storageclasses, csidrivers, csistoragecapacities],
      retryOn: {
        node: (pod, { node, old }) =>
          !old ||
          !semanticEqual(node.metadata.labels, old.metadata.labels) ||
          (hasClaims(pod) && !semanticEqual(replicaOfferOf(node), replicaOfferOf(old))),
        object: anyHint(
          objectHint(persistentvolumeclaims, usesClaim),
          objectHint(persistentvolumes, mayServe),
          objectHint(storageclasses, hasClaims),
          objectHint(csistoragecapacities, (pod, capacity, old) => hasClaims(pod) && hasGrown(capacity, old)),
          endsCapacityChecks,
        ),
      },
      preFilter(pod, { objects }) {
        const claims = claimsOf(pod, objects);
        if (typeof claims === 'string') return { refusal: { reasons: [claims], unresolvable: true } };
        return { state: { bound: claims.bound, waiting: optionsOf(claims.waiting, objects), objects } };
      },
      filterKey: (_, { bound, waiting }) => (bound.length + waiting.length === 0 ? '' : undefined),
      filter(_, { node }, { bound, waiting, objects }) {
        for (const claim of bound) {
          const volume = volumeOf(claim, objects);
          const reason = volume
            ? !isUsableOn(volume, node) &&
              (isReplicated(volume)
                ? 'node(s) had no good copy of the replicated volume'
                : "node(s) didn't match PersistentVolume's node affinity")
            : 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)';
          if (reason) return { reasons: [reason], unresolvable: true };
        }
        const choices = waiting.length > 0 && chooseVolumes(waiting, node);
        return typeof choices === 'string' ? { reasons: [choices], unresolvable: true } : undefined;
      },
      reserve(pod, { node, name }, { objects }) {
        const claims = claimsOf(pod, objects);
        if (typeof claims === 'string') return { refusal: { reasons: [claims], unresolvable: true } };
        const choices = chooseVolumes(optionsOf(claims.waiting, objects), node);
        if (typeof choices === 'string') return { refusal: { reasons: [choices], unresolvable: true } };
        return { objects: choices.flatMap((choice) => reservationOf(choice, name)) };
      },
      preBind(pod, node, { objects }) {
        const claims = claimsOf(pod, objects);
        if (typeof claims === 'string') return refuse(claims);
        for (const claim of claims.bound) {
          const volume = volumeOf(claim, objects);
          if (volume && !isUsableOn(volume, node.node)) {
            return refuse(`pv "${volume.metadata.name}" node affinity doesn't match node "${node.name}"`);
          }
        }
        const lost = claims.waiting.find((claim) => !isBound(claim) && !isPromised(claim, node, objects));
        // A provisioner removes the annotation if it cannot create the volume for this node.
        if (lost) return refuse(`selectedNode annotation reset for PVC "${lost.metadata.name}"`);
        return { actions: [], ...(claims.waiting.length > 0 && { timeoutMs: bindTimeoutSeconds * 1000 }) };
      },
    }),
});

function hasClaims(pod: Pod): boolean {
  return claimNamesOf(pod).length > 0;
}

/** True if a driver that reported its capacity was deleted, or reports it no more. */
function endsCapacityChecks(pod: Pod, { ref, object, old }: ObjectChange): boolean {
  // The reference says the type of the objects.
  const reports = (driver: unknown) => (driver as CSIDriver | undefined)?.spec.storageCapacity === true;
  return ref.resource === csidrivers.resource && reports(old) && !reports(object) && hasClaims(pod);
}

/** True if the volume is free, or belongs to a claim of the pod. */
function mayServe(pod: Pod, { spec }: PersistentVolume): boolean {
  const { claimRef } = spec;
  const isOurs = claimRef?.namespace === pod.metadata.namespace && claimNamesOf(pod).includes(claimRef?.name ?? '');
  return claimRef === undefined || isOurs;
}

function refuse(reason: string): PreBind {
  return { refusal: { reasons: [`binding volumes: ${reason}`], unresolvable: false } };
}

function reservationOf({ claim, volume }: VolumeChoice, nodeName: string): readonly ReservedObject[] {
  if (volume) {
    const reserved = reserveVolume(volume, claim);
    return reserved === volume ? [] : [{ ref: persistentvolumes, object: reserved }];
  }
  const { selectedNode } = bindingAnnotations;
  if (claim.metadata.annotations?.[selectedNode] === nodeName) return [];
  return [{ ref: persistentvolumeclaims, object: withAnnotations(claim, { [selectedNode]: nodeName }) }];
}

/** True if a volume is reserved for the claim, or a provisioner is asked for one. */
function isPromised(claim: PersistentVolumeClaim, { name }: NodeInfo, objects: ObjectReader): boolean {
  if (claim.metadata.annotations?.[bindingAnnotations.selectedNode] === name) return true;
  return objects.list(persistentvolumes).some((volume) => isReservedFor(volume, claim));
}
