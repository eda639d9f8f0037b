import { cidrContains, parseCidr, parseIp, splitRanges } from '@trireme/base';
import { traefikResources } from '@trireme/http-routing';
import { isNodeReady } from '@trireme/rules/nodes';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import { bindingAnnotations } from '@trireme/rules/volumes';
import { type ApiObject, isKind } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { type ClusterSnapshot, labelOf, objectsOf, resourceName } from '@trireme/what-if';
import { asBuiltIn, rancherProvisioner } from './convert-object.ts';
import { type Finding, type Flags, finding } from './finding.ts';

interface Facts {
  readonly old: ClusterSnapshot;
  /** The objects that move, in their old form. */
  readonly kept: ClusterSnapshot;
  readonly leftOut: ReadonlyMap<ApiObject, string>;
  readonly flags: Flags;
}

/** The findings that need no rehearsal. */
export function judgeObjects(facts: Facts): readonly Finding[] {
  const judges = [judgeNodes, judgeNetwork, judgeVolumes, judgeHostPaths, judgeLeftOut, judgeKinds];
  return judges.flatMap((judge) => [...judge(facts)]);
}

function isServer({ metadata }: Node): boolean {
  return Object.keys(metadata.labels ?? {}).some((key) =>
    /^node-role\.kubernetes\.io\/(control-plane|master|etcd)$/.test(key),
  );
}

function* judgeNodes({ old }: Facts): Generator<Finding> {
  const all = objectsOf(old, api.nodes);
  const endpoints = objectsOf(old, api.endpoints).find((each) => labelOf(each) === 'default/endpoints/kubernetes');
  const count = Math.max(all.filter(isServer).length, endpoints?.subsets?.[0]?.addresses?.length ?? 0);
  if (count > 1)
    yield {
      effect: 'obstacle',
      object: 'the control plane',
      cause: `it has ${count} servers, and those that have not moved yet would start pods a second time`,
      remedy: 'Make all but one of them plain nodes. They can become servers again after --finalize',
    };
  for (const node of all) {
    const { containerRuntimeVersion: runtime = '', operatingSystem } = node.status?.nodeInfo ?? {};
    if (!isNodeReady(node))
      yield finding('obstacle', node, 'it is not Ready, so its pods are unknown', 'Start it, or delete the Node');
    const options = node.metadata.annotations?.['k3s.io/node-args']?.match(/(?<=")--[\w-]+/g) ?? [];
    const own = new Set(options.filter((each) => !/^--(server|token|node-(name|ip|label|taint)|tls-san)$/.test(each)));
    if (own.size > 0)
      yield finding(
        'unknown',
        node,
        `its k3s has ${[...own].join(' ')}`,
        'Settings move only if you give them, as by --config /etc/rancher/k3s/config.yaml',
      );
    if (/^(docker|cri-o):/.test(runtime) || operatingSystem === 'windows')
      yield finding('obstacle', node, 'only pods of containerd on Linux can be stopped', 'Drain and delete the Node');
  }
}

function* judgeNetwork({ kept, flags }: Facts): Generator<Finding> {
  const isIn = (ranges: string | undefined, text: string): boolean => {
    const ip = parseIp(text.replace(/\/.*/, ''));
    return !ip || splitRanges(ranges ?? '').some((range) => cidrContains(parseCidr(range), ip));
  };
  const remedy = 'Leave out the flag, or give the range of the old cluster';
  const more = objectsOf(kept, api.servicecidrs).flatMap(({ spec }) => spec.cidrs ?? []);
  for (const service of objectsOf(kept, api.services))
    if (service.spec.clusterIPs?.some((ip) => !isIn([flags['service-cidr'], ...more].join(), ip)))
      yield finding('obstacle', service, 'its address is outside of --service-cidr', remedy);
  for (const node of objectsOf(kept, api.nodes))
    if (node.spec?.podCIDRs?.some((range) => !isIn(flags['pod-cidr'], range)))
      yield finding('obstacle', node, 'its range is outside of --pod-cidr', remedy);
  for (const node of objectsOf(kept, api.nodes)) {
    const backend = node.metadata.annotations?.['flannel.alpha.coreos.com/backend-type'] ?? '';
    if (/wireguard|ipsec|extension/.test(backend) && !flags['node-routes'] && flags['pod-network'] !== 'off')
      yield finding(
        'obstacle',
        node,
        'flannel encrypts its traffic, and Trireme does not by default',
        'Give --node-routes wireguard, or --node-routes auto for no encryption',
      );
  }
  for (const set of flags['pod-network'] === 'off' ? [] : objectsOf(kept, api.daemonsets))
    if (/^(cilium|calico-node|canal|weave-net|antrea-agent|kube-ovn-cni)$/.test(set.metadata.name))
      yield finding('obstacle', set, 'it would compete with the built-in network', 'Give --pod-network off');
}

function* judgeVolumes({ kept }: Facts): Generator<Finding> {
  const attached = objectsOf(kept, api.volumeattachments).map(({ spec }) => spec.source.persistentVolumeName);
  for (const volume of objectsOf(kept, api.persistentvolumes)) {
    const { name, annotations } = volume.metadata;
    const claim = `${volume.spec.claimRef?.namespace}/${volume.spec.claimRef?.name}`;
    if (attached.includes(name))
      yield finding(
        'obstacle',
        volume,
        'it is attached, and its driver would stop before it is unmounted',
        `Scale the workload of the claim ${claim} to zero for the move`,
      );
    if (
      annotations?.[bindingAnnotations.provisionedBy] === rancherProvisioner &&
      !asBuiltIn(volume, objectsOf(kept, api.nodes))
    )
      yield finding(
        'different',
        volume,
        'it names no node of the cluster, so it stays at its path, without backups',
        `Keep that directory, or copy the data of ${claim} to a new claim`,
      );
  }
}

function* judgeHostPaths({ kept }: Facts): Generator<Finding> {
  const volumes = objectsOf(kept, api.persistentvolumes);
  const moving = volumes.filter((each) => asBuiltIn(each, objectsOf(kept, api.nodes)));
  const pathsOf = (object: ApiObject): readonly string[] => {
    if (isKind(object, api.pods)) return object.spec.volumes?.flatMap(({ hostPath }) => hostPath?.path ?? []) ?? [];
    return isKind(object, api.persistentvolumes) ? [(object.spec.local ?? object.spec.hostPath)?.path ?? ''] : [];
  };
  for (const user of [...objectsOf(kept, api.pods), ...volumes]) {
    for (const path of pathsOf(user)) {
      const shared = moving.find((each) => each !== user && `${path}/`.startsWith(`${pathsOf(each)[0]}/`));
      if (shared)
        yield finding(
          'obstacle',
          user,
          `it uses ${path}, which moves with ${labelOf(shared)}`,
          "Use that volume's claim instead, or delete the object that is no longer needed",
        );
      else if (!moving.some((each) => each === user) && oldDirectories.test(path))
        yield finding(
          'different',
          user,
          `it uses ${path}, which belongs to the old cluster`,
          'Move data out of that directory. The socket of containerd becomes /run/trireme-node/containerd.sock',
        );
    }
  }
}

const oldDirectories =
  /^((\/var)?\/run\/(k3s|k0s|containerd)|\/var\/lib\/(rancher|k0s)|\/etc\/(rancher|kubernetes))(\/|$)/;

/** The manifests and charts that k3s brings. */
const bundled =
  /^(traefik(-crd)?|ccm|coredns|local-storage|rolebindings|runtimes|aggregated-metrics-reader|auth-(delegator|reader)|metrics-(apiservice|server-\w+)|resource-reader)$/;

function* judgeLeftOut({ leftOut, flags }: Facts): Generator<Finding> {
  for (const object of leftOut.keys()) {
    const { name, annotations, labels } = object.metadata;
    if (annotations?.[mirrorPodAnnotation] !== undefined && labels?.tier !== 'control-plane')
      yield finding('different', object, 'it is a static pod, and stops', 'Give its machine --pod-manifest-path');
    if (['Addon', 'HelmChart', 'Chart'].includes(object.kind) && !bundled.test(name))
      yield finding(
        'different',
        object,
        'its objects move, but no longer follow it',
        'Put its manifest into /etc/trireme/manifests after the move',
      );
    if (labelOf(object) === 'kube-system/helmchartconfig/traefik' && flags.ingress !== 'off')
      yield finding('different', object, 'the built-in Ingress does not read these values', keepTraefik);
  }
}

const keepTraefik = 'To keep Traefik, give --ingress off';

export function needsTraefik({ apiVersion, kind }: ApiObject): boolean {
  const isServed = traefikResources.some((ref) => apiVersion.startsWith(`${ref.group}/`) && ref.kind === kind);
  return apiVersion.startsWith('traefik.') && !isServed;
}

function* judgeKinds({ kept, leftOut }: Facts): Generator<Finding> {
  for (const ref of kept.unread)
    yield {
      effect: 'refused',
      object: resourceName(ref),
      cause: `Trireme does not take objects of this kind in ${ref.version}, so they do not move`,
      remedy: 'Create them again after the move, in a version that kubectl api-resources lists',
    };
  const losesTraefik = [...leftOut.values()].includes('Traefik');
  for (const object of kept.resources.flatMap(({ objects }) => objects)) {
    if (losesTraefik && needsTraefik(object))
      yield finding('different', object, 'only Traefik acts on this kind', keepTraefik);
    if (losesTraefik && labelOf(object) === 'gatewayclass/traefik')
      yield finding('different', object, 'its Gateways lose their controller', `Use the class trireme. ${keepTraefik}`);
    if (labelOf(object) === 'kube-system/configmap/coredns-custom')
      yield finding('different', object, 'CoreDNS does not move', 'Put its rules into the ConfigMap trireme-dns');
    if (object.kind.endsWith('WebhookConfiguration') || isKind(object, api.apiservices))
      yield finding(
        'unknown',
        object,
        'its server does not run in the copy',
        'It moves, and answers again when the machine of its pod has moved',
      );
  }
}
