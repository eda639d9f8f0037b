import { readJsonFile } from '@trireme/adapter-system';
import { getOwn } from '@trireme/base';
import { kubeletPortsVariable } from '@trireme/membership';
import { urlAt } from '@trireme/membership/host';

/** True for a member of `up` whose nodes are in containers. It has no route into their network. */
export function hasRelayedNodes(): boolean {
  return Boolean(process.env[kubeletPortsVariable]);
}

/** The port of the loopback that leads to the kubelet of such a node. Each keeper has other ports. */
export function relayedKubeletPort(nodeName: string): number | undefined {
  const file = process.env[kubeletPortsVariable];
  return file ? getOwn(readJsonFile<Record<string, number>>(file) ?? {}, nodeName) : undefined;
}

/** Where this machine reaches a member that advertises this URL. */
export function reachableUrl(advertised: string): string {
  return hasRelayedNodes() ? urlAt(advertised, '127.0.0.1') : advertised;
}
