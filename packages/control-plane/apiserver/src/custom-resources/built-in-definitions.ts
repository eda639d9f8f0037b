import { isBuiltInDefinition } from '@trireme/api-machinery';
import type { Kind } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { customresourcedefinitions } from '@trireme/schema/resources';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import { resourcePrefix } from '../store/keys.ts';
import type { ObjectFeed } from '../store/object-feed.ts';

// The cluster creates some definitions itself. While such a definition is unused, any installer may replace it.

/** The GatewayClass that the cluster creates does not count as a use. */
const isOfCluster = ({ kind, metadata }: ApiObject): boolean => kind === 'GatewayClass' && metadata.name === 'trireme';

export function isDefinitionKind({ ref }: Kind): boolean {
  return ref.resource === customresourcedefinitions.resource && ref.group === customresourcedefinitions.group;
}

function objectsOf(feed: ObjectFeed, definition: ApiObject): readonly ApiObject[] {
  const { group, names } = (definition as CustomResourceDefinition).spec;
  const ref = { group, resource: names.plural };
  return feed
    .cache(ref)
    .list(resourcePrefix(ref))
    .map(({ object }) => object);
}

/** True if creating a definition of the same name replaces this one. */
export function isReplaceable(feed: ObjectFeed, definition: ApiObject): boolean {
  return (
    isBuiltInDefinition(definition) &&
    !definition.metadata.deletionTimestamp &&
    objectsOf(feed, definition).every(isOfCluster)
  );
}

/** The kind for an update. A built-in definition without objects has no stored version that its successor must keep. */
export function kindForUpdate(kind: Kind, feed: ObjectFeed): Kind {
  if (!isDefinitionKind(kind)) return kind;
  return {
    ...kind,
    prepareForUpdate(next, old) {
      const { status } = next as CustomResourceDefinition;
      const isUnused = isBuiltInDefinition(old) && objectsOf(feed, old).length === 0;
      const reset = isUnused ? { ...next, status: { ...status, storedVersions: [] } } : next;
      return kind.prepareForUpdate?.(reset, old) ?? reset;
    },
  };
}
