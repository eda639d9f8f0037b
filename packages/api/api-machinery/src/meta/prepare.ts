import type { ApiObject } from '@trireme/schema';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';

const generatedSuffixLength = 5;
const maxNameLength = 63;
const alphabet = 'bcdfghjklmnpqrstvwxz2456789';

/**
 * A name for `generateName`: the prefix, shortened if necessary, and five random letters. `random` returns an integer
 * in [0, below). The alphabet has no vowels, so that names do not become words.
 */
export function generateObjectName(prefix: string, random: (below: number) => number): string {
  let suffix = '';
  while (suffix.length < generatedSuffixLength) suffix += alphabet.charAt(random(alphabet.length));
  return prefix.slice(0, maxNameLength - generatedSuffixLength) + suffix;
}

/** The alphabet of generated names and template hashes. */
export const safeAlphabet: string = alphabet;

export interface CreateFacts {
  readonly uid: string;
  readonly nowIso: string;
  /** The namespace of the request; undefined for cluster-scoped kinds, which clears metadata.namespace. */
  readonly namespace?: string | undefined;
  /** Used if the object has no name of its own. */
  readonly generatedName?: string | undefined;
  /** True for kinds with metadata.generation. */
  readonly countsGeneration?: boolean | undefined;
}

/** Sets the server's fields in the metadata of a new object and drops the values that a client sent for them. */
export function fillForCreate<T extends ApiObject>(object: T, facts: CreateFacts): T {
  const {
    namespace: _namespace,
    deletionTimestamp: _deletionTimestamp,
    deletionGracePeriodSeconds: _grace,
    selfLink: _selfLink,
    resourceVersion: _resourceVersion,
    generation: _generation,
    ...kept
  } = object.metadata ?? { name: '' };
  const metadata: ObjectMeta = {
    ...withDistinctOwners(kept),
    name: kept.name || facts.generatedName || '',
    ...(facts.namespace !== undefined && { namespace: facts.namespace }),
    uid: facts.uid,
    creationTimestamp: facts.nowIso,
    ...(facts.countsGeneration && { generation: 1 }),
  };
  return { ...object, metadata };
}

const ownerFields = ['apiVersion', 'kind', 'name', 'uid', 'controller', 'blockOwnerDeletion'];

/** Some controllers append their reference at each sync. */
function withDistinctOwners(metadata: ObjectMeta): ObjectMeta {
  const owners = metadata?.ownerReferences;
  if (!owners || owners.length < 2) return metadata;
  const distinct = new Map(owners.map((owner) => [JSON.stringify(owner, ownerFields), owner]));
  return distinct.size === owners.length ? metadata : { ...metadata, ownerReferences: [...distinct.values()] };
}

const serverOwned = [
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'generation',
  'selfLink',
] as const;

/**
 * Fills the server's fields in the metadata of an update. Leaving out uid or creationTimestamp does not change them.
 * Generation, deletion time and grace period are always those of `old`; `withGeneration` sets a new generation.
 */
export function fillForUpdate<T extends ApiObject>(object: T, old: T): T {
  const metadata: Record<string, unknown> = { ...withDistinctOwners(object.metadata) };
  for (const name of serverOwned) {
    const stored = old.metadata[name];
    if (name === 'generation' || name === 'deletionTimestamp' || name === 'deletionGracePeriodSeconds') {
      if (stored === undefined) delete metadata[name];
      else metadata[name] = stored;
    } else if (metadata[name] === undefined && stored !== undefined) metadata[name] = stored;
  }
  return { ...object, metadata: metadata as unknown as ObjectMeta };
}

/** The object with this metadata.generation. As in Go, 0 means that it has none. */
export function withGeneration<T extends ApiObject>(object: T, generation: number): T {
  if (generation === 0) return object;
  return { ...object, metadata: { ...object.metadata, generation } };
}
