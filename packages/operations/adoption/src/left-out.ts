import { getOwn } from '@trireme/base';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { labelOf } from '@trireme/what-if';
import type { Flags } from './finding.ts';

interface AddOn {
  readonly name: string;
  /** For the labels of its objects, such as 'kube-system/deployment/coredns'. Their dependents follow. */
  readonly objects: RegExp;
  /** With this flag off, Trireme does not replace the add-on, which then moves like any workload. */
  readonly flag?: string;
}

/** Roles, service accounts and Secrets of add-ons move: they run nothing, and objects of the user may name them. */
const addOns: readonly AddOn[] = [
  { name: 'CoreDNS', objects: /^kube-system\/((deployment|configmap)\/coredns|(service|endpoints)\/kube-dns)$/ },
  {
    name: 'Traefik',
    objects: /^(kube-system\/(deployment|daemonset|service|endpoints)|ingressclass)\/traefik$/,
    flag: 'ingress',
  },
  { name: 'ServiceLB', objects: /^kube-system\/daemonset\/svclb-/ },
  { name: 'local-path-provisioner', objects: /^(kube-system|local-path-storage)\/deployment\/local-path-provisioner$/ },
  {
    name: 'metrics-server',
    objects: /^(kube-system\/(deployment|service|endpoints)\/metrics-server|apiservice\/\w+\.metrics\.k8s\.io)$/,
  },
  { name: 'kube-proxy', objects: /^kube-system\/daemonset\/kube-proxy$/, flag: 'service-proxy' },
  { name: 'flannel', objects: /^kube-(system|flannel)\/daemonset\/kube-flannel/, flag: 'pod-network' },
  { name: 'kube-router', objects: /^kube-system\/daemonset\/kube-router$/, flag: 'pod-network' },
  { name: 'Konnectivity', objects: /^kube-system\/daemonset\/konnectivity-agent$/ },
];

const controlPlane = 'the control plane';
const ownGroups = /(^|\.)((k3s|helm)\.cattle\.io|k0sproject\.io)(\/|$)/;
const ofControlPlane = [
  /^(default\/(service|endpoints|endpointslice)|servicecidr)\/kubernetes$/,
  /^kube-system\/lease\/(kube-scheduler$|kube-controller-manager$|apiserver-|k3s)/,
  /^kube-system\/secret\/(bootstrap-token-\w+|k3s-serving|.*\.node-password\.k3s)$/,
  /^kube-system\/configmap\/(extension-apiserver-authentication|kubeadm-config|kubelet-config)$/,
  /^kube-public\/configmap\/cluster-info$/,
  /^kube-node-lease\/lease\//,
  /\/configmap\/kube-root-ca\.crt$/,
];

/** The objects that do not move, each with the name of its add-on. A claim or a volume always moves. */
export function findLeftOut(all: readonly ApiObject[], flags: Flags): ReadonlyMap<ApiObject, string> {
  const hasOwnTraefik = !all.some((each) => labelOf(each) === 'kube-system/helmchart/traefik');
  const replaced = addOns.filter(
    ({ name, flag = '' }) => getOwn(flags, flag) !== 'off' && !(name === 'Traefik' && hasOwnTraefik),
  );
  const found = new Map<ApiObject, string>();
  const byUid = new Map<string | undefined, string>();
  const addOnOf = (object: ApiObject): string | undefined => {
    if (object.kind.startsWith('PersistentVolume')) return undefined;
    if (isOfControlPlane(object)) return controlPlane;
    const owners = object.metadata.ownerReferences?.map(({ uid }) => byUid.get(uid)) ?? [];
    const own = replaced.find(({ objects }) => objects.test(labelOf(object)));
    return own?.name ?? (owners.includes(undefined) ? undefined : owners[0]);
  };
  for (let size = -1; size < found.size; ) {
    size = found.size;
    for (const object of all) {
      const name = addOnOf(object);
      if (name === undefined) continue;
      found.set(object, name);
      byUid.set(object.metadata.uid, name);
    }
  }
  return found;
}

function isOfControlPlane(object: ApiObject): boolean {
  const { name, labels, annotations } = object.metadata;
  return (
    ownGroups.test(object.kind === 'CustomResourceDefinition' ? name : object.apiVersion) ||
    ofControlPlane.some((pattern) => pattern.test(labelOf(object))) ||
    annotations?.[mirrorPodAnnotation] !== undefined ||
    labels?.['kube-aggregator.kubernetes.io/automanaged'] !== undefined ||
    (object.kind === 'Job' && labels?.['helmcharts.helm.cattle.io/chart'] !== undefined)
  );
}
