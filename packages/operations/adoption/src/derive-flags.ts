import { cidrContains, formatCidr, ipFamilyOf, parseCidr, parseIp } from '@trireme/base';
import { configmaps, nodes, pods, servicecidrs, services } from '@trireme/schema/resources';
import { type ClusterSnapshot, labelOf, objectsOf } from '@trireme/what-if';
import type { Flags } from './finding.ts';

/** The flags with which Trireme gives pods and Services the addresses and names that they have now. */
export function deriveFlags(old: ClusterSnapshot): Flags {
  const told = objectsOf(old, servicecidrs).find(({ metadata }) => metadata.name === 'kubernetes')?.spec.cidrs;
  const api = objectsOf(old, services).filter((each) => labelOf(each) === 'default/service/kubernetes');
  const addresses = [...api, ...objectsOf(old, services)].flatMap(({ spec }) => spec.clusterIPs ?? []);
  const ofNodes = objectsOf(old, nodes).flatMap(({ spec }) => spec?.podCIDRs ?? []);
  const corefile = objectsOf(old, configmaps).find((each) => labelOf(each) === 'kube-system/configmap/coredns');
  const hasMetalLb = objectsOf(old, pods).some(({ spec }) =>
    spec.containers.some(({ image }) => /metallb[/-]controller|kube-vip-cloud-provider/.test(image ?? '')),
  );
  const hasPlugins = objectsOf(old, pods).some(({ spec }) =>
    spec.volumes?.some(({ hostPath }) => /^\/(var\/lib\/kubelet|etc\/cni)/.test(hostPath?.path ?? '')),
  );
  const flags = {
    // Uninstallers delete /var/lib/kubelet. With the standard paths, that directory shows the node's volumes.
    'node-paths': hasPlugins ? 'standard' : 'own',
    'pod-cidr': enclosingRanges(ofNodes, { IPv4: 16, IPv6: 56 }),
    // Servers before Kubernetes 1.33 do not tell their ranges.
    'service-cidr': told?.join() ?? enclosingRanges(addresses, { IPv4: 16, IPv6: 112 }),
    'cluster-domain': /^\s*kubernetes\s+([\w.-]*\w)/m.exec(corefile?.data?.Corefile ?? '')?.[1],
    'load-balancer': hasMetalLb ? 'off' : undefined,
  };
  return Object.fromEntries(Object.entries(flags).filter(([, value]) => value));
}

/** For each family, the smallest range that has all addresses and at least the usual size. */
function enclosingRanges(texts: readonly string[], usual: Readonly<Record<'IPv4' | 'IPv6', number>>): string {
  const addresses = texts.map((text) => text.replace(/\/.*/, '')).filter((text) => parseIp(text));
  const ranges = [...Map.groupBy(addresses, ipFamilyOf)].map(([family, all]) => {
    for (let prefix = usual[family]; ; prefix--) {
      const range = parseCidr(`${all[0]}/${prefix}`);
      if (all.flatMap((text) => parseIp(text) ?? []).every((ip) => cidrContains(range, ip))) return formatCidr(range);
    }
  });
  return ranges.join();
}

/** The flags that must be the same on all nodes. */
export const nodeFlags = ['pod-network', 'service-proxy', 'node-routes', 'network-policies', 'node-paths'];

/** The entries of a configuration that change a plan. Others can have secrets, which a report must not print. */
export function flagsOf(entries: readonly { readonly key: string; readonly value: unknown }[]): Flags {
  const keys = [...nodeFlags, 'pod-cidr', 'service-cidr', 'cluster-domain', 'load-balancer', 'ingress'];
  return Object.fromEntries(entries.filter(({ key }) => keys.includes(key)).map(({ key, value }) => [key, `${value}`]));
}
