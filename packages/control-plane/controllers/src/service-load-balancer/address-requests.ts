import { semanticEqual } from '@trireme/api-machinery';
import { formatIp, parseIp } from '@trireme/base';
import type { Service } from '@trireme/schema/types/core/v1';
import { portText } from './balanced-service.ts';

const ofMetalLb = (name: string) => [`metallb.io/${name}`, `metallb.universe.tf/${name}`];
const kubeVipKey = 'kube-vip.io/loadbalancerIPs';
const addressKeys = [...ofMetalLb('loadBalancerIPs'), kubeVipKey, 'lbipam.cilium.io/ips', 'io.cilium/lb-ipam-ips'];

export const addressField = 'loadBalancerIP';

function firstOf({ metadata: { annotations = {} } }: Service, keys: readonly string[]) {
  return keys.map((key) => ({ key, value: annotations[key]?.trim() ?? '' })).find(({ value }) => value !== '');
}

/** The addresses that a Service asks for, and the annotation or the field that names them. A text that is no address stays. */
export function requestOf(service: Service): { readonly by: string; readonly ips: readonly string[] } {
  const { key, value = '' } = firstOf(service, addressKeys) ?? {
    key: addressField,
    value: service.spec.loadBalancerIP,
  };
  const ips = (value.match(/[^\s,]+/g) ?? []).map((text) => {
    const address = parseIp(text);
    return address ? formatIp(address) : text;
  });
  return { by: key, ips };
}

/** The warning for a Service that gets these addresses, if it has asked for others. */
export function unmetRequest(service: Service, given: readonly string[]): string | undefined {
  const { by, ips } = requestOf(service);
  const missing = ips.filter((ip) => !given.includes(ip));
  if (missing.length > 0) return `${by} asks for ${missing.join()}, which needs a pool. Add one with --load-balancer`;
  const pool = ips.length === 0 ? firstOf(service, ofMetalLb('address-pool')) : undefined;
  return pool && `${pool.key} has no effect, because pools have no names. Name an address in ${addressKeys[0]}`;
}

/** Services with the same key agree to share an address. Within a namespace, Cilium's key counts too, and kube-vip needs none. */
export function sharingKeyOf(service: Service): string | undefined {
  const metalLb = firstOf(service, ofMetalLb('allow-shared-ip'));
  if (metalLb) return `metallb ${metalLb.value}`;
  const cilium = firstOf(service, ['lbipam.cilium.io/sharing-key', 'io.cilium/lb-ipam-sharing-key']);
  const { namespace } = service.metadata;
  return cilium ? `cilium ${namespace} ${cilium.value}` : firstOf(service, [kubeVipKey]) && `kube-vip ${namespace}`;
}

/** What the user must change before `service` can have an address of `owner`. Undefined if they can share it. */
export function sharingRemedy(service: Service, owner: Service): string | undefined {
  const key = sharingKeyOf(service);
  if (key === undefined || key !== sharingKeyOf(owner)) return 'give both the same metallb.io/allow-shared-ip';
  const used = (owner.spec.ports ?? []).map(portText);
  const port = service.spec.ports?.map(portText).find((each) => used.includes(each));
  if (port) return `another port than ${port}`;
  // One node has the address, and with the policy Local it must have endpoints of both.
  const podsOf = ({ metadata, spec }: Service) => [metadata.namespace, spec.selector ?? metadata.name];
  const areLocal = [service, owner].every(({ spec }) => spec.externalTrafficPolicy === 'Local');
  return areLocal && !semanticEqual(podsOf(service), podsOf(owner)) ? 'the externalTrafficPolicy Cluster' : undefined;
}
