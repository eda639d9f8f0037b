import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { equalJson, hourMs, toBase64Url, utf8 } from '@trireme/base';
import { bootstrapTokenOf } from '@trireme/rules/tokens';
import { configmaps, secrets } from '@trireme/schema/resources';
import { unchangedTargetOf, updateAction } from '../actions.ts';
import { type Controller, nothing, watchOf } from '../controller.ts';

const clusterInfo = 'cluster-info';
const signaturePrefix = 'jws-kubeconfig-';

/** Signs kube-public/cluster-info with each bootstrap token, so that `kubeadm join` can trust the CA in it. */
export function createBootstrapSigner(): Controller {
  return {
    name: 'bootstrap-signer',
    reads: [configmaps, secrets],
    watches: [
      watchOf(configmaps, ({ metadata }) => (metadata.name === clusterInfo ? [clusterInfo] : [])),
      watchOf(secrets, ({ metadata }) => (metadata.name.startsWith('bootstrap-token-') ? [clusterInfo] : [])),
    ],
    reconcile(name, view, nowMs) {
      const map = view.get(configmaps, name, 'kube-public');
      const kubeconfig = map?.data?.kubeconfig;
      if (!map?.data || kubeconfig === undefined) return nothing;
      const signatures = view
        .list(secrets, 'kube-system')
        .flatMap((secret) => bootstrapTokenOf(secret) ?? [])
        .filter(({ signs, secret, expiresMs }) => signs && secret !== '' && expiresMs > nowMs)
        .map(({ id, secret }) => [signaturePrefix + id, detachedSignature(kubeconfig, id, secret)] as const);
      const others = Object.entries(map.data).filter(([key]) => !key.startsWith(signaturePrefix));
      const data = Object.fromEntries([...others, ...signatures]);
      return equalJson(data, map.data) ? nothing : { actions: [updateAction(configmaps, { ...map, data })] };
    },
  };
}

/** RFC 7515, appendix F. kubeadm compares the whole text, so the order in the header matters. */
function detachedSignature(content: string, id: string, secret: string): string {
  const header = toBase64Url(utf8(JSON.stringify({ alg: 'HS256', kid: id })));
  return `${header}..${toBase64Url(hmac(sha256, utf8(secret), utf8(`${header}.${toBase64Url(utf8(content))}`)))}`;
}

/** Deletes expired bootstrap tokens. Keys are names of Secrets. */
export function createBootstrapTokenCleaner(): Controller {
  return {
    name: 'bootstrap-token-cleaner',
    reads: [secrets],
    watches: [watchOf(secrets, (secret) => (bootstrapTokenOf(secret) ? [secret.metadata.name] : []))],
    reconcile(name, view, nowMs) {
      const secret = view.get(secrets, name, 'kube-system');
      const token = secret && bootstrapTokenOf(secret);
      if (!token) return nothing;
      if (token.expiresMs > nowMs) return { actions: [], requeueAfterMs: Math.min(token.expiresMs - nowMs, hourMs) };
      return { actions: [{ type: 'delete', ref: secrets, target: unchangedTargetOf(secret) }] };
    },
  };
}
