import { CodedError } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, persistentvolumeclaims, persistentvolumes } from '@trireme/schema/resources';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';

export interface ClaimFacts {
  readonly claims: readonly PersistentVolumeClaim[];
  readonly volumes: readonly PersistentVolume[];
  readonly nodes: readonly Node[];
}

export async function readClaims(client: ApiClient, namespace: string | undefined): Promise<ClaimFacts> {
  return {
    claims: await listOf(client, persistentvolumeclaims, namespace),
    volumes: await listOf(client, persistentvolumes),
    nodes: await listOf(client, nodes),
  };
}

export async function listOf<T extends ApiObject>(client: ApiClient, ref: ResourceRef<T>, namespace?: string) {
  return (await client.resource(ref).listAll({ namespace })).items;
}

export function named<T extends ApiObject>(objects: readonly T[], name: string | undefined): T | undefined {
  return objects.find(({ metadata }) => metadata.name === name);
}

export const refusal = (why: string): Error => new CodedError('refused', why);

/** Throws unless the claim and its volume name each other. */
export function boundClaim({ claims, volumes }: ClaimFacts, name: string) {
  const claim = named(claims, name);
  if (!claim) throw refusal(`the namespace has no claim ${name}. See ./trireme volume list -A`);
  const volume = named(volumes, claim.spec.volumeName);
  if (!volume || volume.spec.claimRef?.uid !== claim.metadata.uid) throw refusal(`the claim ${name} has no volume`);
  return { claim, volume };
}
