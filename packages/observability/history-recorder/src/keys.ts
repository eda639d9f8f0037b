export const registryPrefix = '/registry/';

/** The history's own keys in the store. They follow the registry, so one watch covers both. */
export const ownPrefix = '/trireme/history/';
export const eraKey = `${ownPrefix}era`;
export const notesKey = `${ownPrefix}notes`;
export const forgottenPrefix = `${ownPrefix}forgotten/`;

export interface Place {
  /** 'core/pods', 'apps/deployments' */
  readonly resource: string;
  /** 'NAMESPACE/NAME', or 'NAME' outside namespaces. */
  readonly path: string;
}

/** False for leases, which are heartbeats. */
export function isRecorded(resource: string): boolean {
  return !resource.startsWith('coordination.k8s.io/lease') && !resource.startsWith('masterleases/');
}

/** Undefined for keys that are not recorded. */
export function placeOf(key: string): Place | undefined {
  if (!key.startsWith(registryPrefix)) return undefined;
  const group = key.indexOf('/', registryPrefix.length);
  const end = group < 0 ? -1 : key.indexOf('/', group + 1);
  if (end < 0) return undefined;
  const resource = key.slice(registryPrefix.length, end);
  return isRecorded(resource) ? { resource, path: key.slice(end + 1) } : undefined;
}

export const keyOf = ({ resource, path }: Place): string => `${registryPrefix}${resource}/${path}`;

/** True if a segment with this start leaves out the object's namespace. */
export function isLacking({ lacking }: { readonly lacking?: readonly string[] | undefined }, place: Place): boolean {
  return lacking?.includes(scopeOf(place)) === true;
}

/** The namespace of an object. A Namespace belongs to itself. */
export function scopeOf({ resource, path }: Place): string {
  return resource === 'core/namespaces' ? path : path.slice(0, Math.max(0, path.indexOf('/')));
}
