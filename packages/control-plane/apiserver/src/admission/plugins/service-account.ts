import { statusErrors, templateHash } from '@trireme/api-machinery';
import { rememberShared } from '@trireme/base';
import { type Random, sleep, type Time } from '@trireme/ports';
import { isMirrorPod, podReferences } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { pods, serviceaccounts } from '@trireme/schema/resources';
import type { Container, Pod, PodSpec, ServiceAccount, Volume } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { StoredObject } from '../../store/stored-object.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../admission.ts';
import { writesOf } from '../admission.ts';
import { secretProblem } from './mountable-secrets.ts';

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
/** An hour and a margin, so that the kubelet renews a token before it is an hour old. */
const expirationSeconds = 3607;

const createsPod = writesOf(pods, 'CREATE');

export interface ServiceAccountDeps {
  readonly store: ObjectStore;
  readonly time: Time;
  readonly random: Random;
}

/** Sets the service account of new pods, and mounts a token of it unless the pod or the account opts out. */
export function serviceAccountAdmission(deps: ServiceAccountDeps): AdmissionPlugin {
  return {
    name: 'ServiceAccount',
    handles: (request) => createsPod(request) || addsEphemeralContainers(request),
    async mutate(request) {
      const { object, namespace } = request;
      const pod = object as Pod;
      if (!createsPod(request)) return object;
      if (isMirrorPod(pod)) {
        const why = mirrorProblem(pod);
        if (why !== undefined) throw statusErrors.forbidden(pods, pod.metadata.name ?? '', why);
        return object;
      }
      const name = pod.spec.serviceAccountName || 'default';
      const found = await accountOf(deps, namespace, name);
      if (!found) {
        const why = `error looking up service account ${namespace}/${name}: serviceaccount "${name}" not found`;
        throw statusErrors.forbidden(pods, pod.metadata.name ?? '', why);
      }
      return withAccount(pod, name, found.object as ServiceAccount) as ApiObject;
    },
    async validate(request) {
      const pod = request.object as Pod;
      const { serviceAccountName = '', ephemeralContainers } = pod.spec;
      const account = deps.store.cached(serviceaccounts, request.namespace, serviceAccountName)?.object;
      if (!account) return;
      // The other parts of an existing pod cannot change.
      const checked = createsPod(request) ? pod : { ...pod, spec: { containers: [], ephemeralContainers } };
      const why = secretProblem(checked, account as ServiceAccount);
      if (why !== undefined) throw statusErrors.forbidden(pods, request.name, why);
    },
  };
}

function addsEphemeralContainers({ kind, subresource }: AdmissionRequest): boolean {
  return kind.ref.resource === pods.resource && subresource === 'ephemeralcontainers';
}

/**
 * Why a mirror pod is invalid. It represents a static pod, which runs without a service account and without API
 * objects.
 */
function mirrorProblem(pod: Pod): string | undefined {
  if (pod.spec.serviceAccountName) return 'a mirror pod may not reference service accounts';
  if (podReferences(pod).some(({ resource }) => resource === 'secrets'))
    return 'a mirror pod may not reference secrets';
  const sources = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
  return sources.some(({ serviceAccountToken }) => serviceAccountToken)
    ? 'a mirror pod may not use ServiceAccountToken volume projections'
    : undefined;
}

/** Waits a second or two for the account `default`, which a controller creates in new namespaces. */
async function accountOf(
  { store, time, random }: ServiceAccountDeps,
  namespace: string,
  name: string,
): Promise<StoredObject | undefined> {
  const retryMs = 100 + 100 * random.float();
  for (let attempts = name === 'default' ? 10 : 1; ; attempts--) {
    const found =
      store.cached(serviceaccounts, namespace, name) ?? (await store.read(serviceaccounts, namespace, name));
    if (found || attempts === 1) return found;
    await sleep(time, retryMs);
  }
}

function withAccount(pod: Pod, name: string, account: ServiceAccount): Pod {
  const pullSecrets = pod.spec.imagePullSecrets?.length ? pod.spec.imagePullSecrets : account.imagePullSecrets;
  const spec = {
    ...pod.spec,
    serviceAccountName: name,
    serviceAccount: name,
    ...(pullSecrets?.length && { imagePullSecrets: pullSecrets }),
  };
  const mounts = pod.spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true;
  const named = { ...pod, spec };
  return mounts ? withToken(named, tokenVolumeName(pod.spec)) : named;
}

/** Equal for all pods of a template, so that their specs stay equal. See `shareValue`. */
const tokenVolumeName = rememberShared((spec: PodSpec) => `kube-api-access-${templateHash(spec).slice(0, 5)}`);

function withToken(pod: Pod, newName: string): Pod {
  const volumes = pod.spec.volumes ?? [];
  const present = volumes.find((volume) => volume.name.startsWith('kube-api-access-'));
  const name = present?.name ?? newName;
  const mount = { name, readOnly: true, mountPath };
  let used = false;
  const mounted = <C extends Container>(containers: readonly C[] | undefined): readonly C[] | undefined =>
    containers?.map((container) => {
      if (container.volumeMounts?.some((one) => one.mountPath === mountPath)) return container;
      used = true;
      return { ...container, volumeMounts: [...(container.volumeMounts ?? []), mount] };
    });
  const initContainers = mounted(pod.spec.initContainers);
  const containers = mounted(pod.spec.containers) ?? [];
  if (!used) return pod;
  return {
    ...pod,
    spec: {
      ...pod.spec,
      ...(initContainers && { initContainers }),
      containers,
      volumes: present ? volumes : [...volumes, tokenVolume(name)],
    },
  };
}

function tokenVolume(name: string): Volume {
  return {
    name,
    projected: {
      defaultMode: 0o644,
      sources: [
        { serviceAccountToken: { expirationSeconds, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        {
          downwardAPI: {
            items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
          },
        },
      ],
    },
  };
}
