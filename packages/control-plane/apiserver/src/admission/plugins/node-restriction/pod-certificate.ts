import { isMirrorPod } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { nodes, pods, serviceaccounts } from '@trireme/schema/resources';
import type { PodCertificateRequest } from '@trireme/schema/types/certificates/v1';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionRequest } from '../../admission.ts';

/** Signers trust the names in a request, so a node may ask only for its own pods, and only from signers that these name. */
export async function podCertificateProblem(
  { operation, namespace, object }: AdmissionRequest,
  node: string,
  store: ObjectStore,
): Promise<string | undefined> {
  if (operation !== 'CREATE') return `unexpected operation ${operation}`;
  const { spec } = object as PodCertificateRequest;
  if (spec.nodeName !== node) {
    return `PodCertificateRequest.Spec.NodeName="${spec.nodeName}", which is not the requesting node "${node}"`;
  }
  const find = async <T extends ApiObject>(ref: ResourceRef<T>, name: string, uid: string): Promise<T | undefined> => {
    const found = name ? await store.read(ref, ref.namespaced ? namespace : undefined, name) : undefined;
    return found?.object.metadata.uid === uid ? (found.object as T) : undefined;
  };
  const missing = (what: string, name: string, uid: string): string =>
    `there is no ${what} "${name}" with the UID "${uid}"`;
  if (!(await find(nodes, node, spec.nodeUID))) return missing('node', node, spec.nodeUID);
  const key = `${namespace}/${spec.podName}`;
  const pod = await find(pods, spec.podName, spec.podUID);
  if (!pod) return missing('pod', key, spec.podUID);
  if (pod.spec.nodeName !== node)
    return `pod "${key}" is not running on node "${node}" named in the PodCertificateRequest`;
  if (isMirrorPod(pod)) return `pod "${key}" is a mirror pod`;
  const { serviceAccountName: account, serviceAccountUID: accountUid } = spec;
  if (account !== pod.spec.serviceAccountName) {
    return `PodCertificateRequest for pod "${key}" contains serviceAccountName ("${account}") that differs from running pod ("${pod.spec.serviceAccountName}")`;
  }
  if (!(await find(serviceaccounts, account, accountUid))) return missing('service account', account, accountUid);
  const sources = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
  if (sources.some(({ podCertificate }) => podCertificate?.signerName === spec.signerName)) return undefined;
  return `pod "${key}" does not mount a podCertificate projected volume for signer "${spec.signerName}"`;
}
