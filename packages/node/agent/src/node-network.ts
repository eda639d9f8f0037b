import { readMachineLink, readPodMtu } from '@trireme/adapter-host-network';
import { ipFamilyOf, splitRanges } from '@trireme/base';
import type { Logger } from '@trireme/ports';
import { networkPoliciesAnnotation } from '@trireme/rules/nodes';
import { type NodeLink, nftFamily, nodeLinkAnnotation, podMtu } from '@trireme/service-proxy';
import { defaults, type SectionOptions } from '@trireme/settings';

export interface NodeNetwork {
  /** Annotations for the Node. The proxies of all nodes, this one included, choose their routes by them. */
  readonly annotations: Readonly<Record<string, string>>;
  /** For new pods. */
  readonly mtu: number;
}

export async function readNodeNetwork(
  logger: Logger,
  {
    nodeRoutes = defaults.nodeRoutes,
    networkMtu,
    podNetwork,
    networkPolicies = defaults.networkPolicies,
  }: SectionOptions<'network'>,
  addresses: readonly string[],
  podCidr: string,
  publicKey: string | undefined,
): Promise<NodeNetwork> {
  const [machine, running] = await Promise.all([readMachineLink({ logger }, addresses), readPodMtu({ logger })]);
  const link: NodeLink = {
    routes: podNetwork === 'off' ? 'off' : nodeRoutes,
    networks: machine.networks,
    mtu: networkMtu ?? machine.mtu,
    publicKey,
  };
  const wanted = podMtu(link, splitRanges(podCidr).map(ipFamilyOf).map(nftFamily));
  // The bridge drops large packets between pods with different MTUs, and tells neither of them.
  const mtu = running ?? wanted;
  if (mtu !== wanted && podNetwork !== 'off')
    logger.log('info', 'pods keep their MTU until the agent starts without pods', { mtu, wanted });
  return {
    annotations: { [nodeLinkAnnotation]: JSON.stringify(link), [networkPoliciesAnnotation]: networkPolicies },
    mtu,
  };
}
