import { getOwn } from '@trireme/base';
import { registryPrefix } from '../store/keys.ts';

/** Resources that upstream stores under another name. */
const renamed: Readonly<Record<string, string>> = {
  'core/endpoints': 'services/endpoints',
  'core/nodes': 'minions',
  'core/replicationcontrollers': 'controllers',
  'core/services': 'services/specs',
  'networking.k8s.io/ingresses': 'ingress',
};

/** Built-in groups whose name is not part of upstream's keys. Groups without a dot are built in, too. */
const withoutGroup = new Set([
  'admissionregistration.k8s.io',
  'certificates.k8s.io',
  'coordination.k8s.io',
  'discovery.k8s.io',
  'events.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'internal.apiserver.k8s.io',
  'networking.k8s.io',
  'node.k8s.io',
  'rbac.authorization.k8s.io',
  'resource.k8s.io',
  'scheduling.k8s.io',
  'storage.k8s.io',
  'storagemigration.k8s.io',
]);

/**
 * The key under which kube-apiserver stores the object of one of our keys. Providers authenticate it with the value, so
 * each server can decrypt the values of the other.
 */
export function valueContext(key: string): string {
  const [group = '', resource = '', ...name] = key.slice(registryPrefix.length).split('/');
  const place = `${group}/${resource}`;
  const isBuiltin = !group.includes('.') || withoutGroup.has(group);
  return [`${registryPrefix}${getOwn(renamed, place) ?? (isBuiltin ? resource : place)}`, ...name].join('/');
}
