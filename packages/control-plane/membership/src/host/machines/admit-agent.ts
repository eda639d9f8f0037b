import { bareHost } from '@trireme/base';
import type { Clock } from '@trireme/ports';
import { type ApiHosts, isOfServices, reservedForApi } from '../../admission/api-names.ts';
import { checkAgentRequest } from '../../admission/join-requests.ts';
import { machineMark, type NodeClaim } from '../../admission/node-claim.ts';
import { type AgentJoinAnswer, type AgentJoinRequest, BadRequest } from '../../messages.ts';
import { caBundle, trustedCas, trustIdOf } from '../../secrets/cluster-secrets.ts';
import { caMark } from '../../secrets/pem.ts';
import type { ClusterSettings } from '../../start/member-record.ts';
import { kubeletCa } from '../certificates/kubelet-ca.ts';
import { issuingTime } from '../certificates/renewed-certificate.ts';
import type { Pki } from '../ports.ts';
import type { HeldSecrets } from '../secrets/held-secrets.ts';
import { machineGroup } from './removed-machines.ts';

export interface AdmitAgentDeps {
  readonly time: Pick<Clock, 'now'>;
  readonly pki: Pki;
  readonly held: HeldSecrets;
  readonly settings: ClusterSettings;
  readonly extraPodCidr?: (() => AgentJoinAnswer['extraPodCidr']) | undefined;
  /** The names and addresses under which clients reach this member. */
  readonly hosts: ApiHosts;
  /** URLs of the API at all live members, this one first. */
  endpoints(): Promise<readonly string[]>;
  /** Assigns a node's name to a machine. Throws 'name-taken' if another machine has it. */
  claimNode(claim: NodeClaim): Promise<void>;
}

/** The machine that sent a request. */
interface Sender {
  readonly address: string;
  /** True if it has shown a certificate of the node, and only renews it. */
  readonly isKnown: boolean;
  /** True if that certificate has expired. */
  readonly hasExpired?: boolean | undefined;
}

/** Claims the node's name for the machine, then signs the certificates that an agent needs, with subjects for this node only. */
export async function admitAgent(
  deps: AdmitAgentDeps,
  request: AgentJoinRequest,
  sender: Sender,
): Promise<AgentJoinAnswer> {
  const { pki, held } = deps;
  const { clusterName, network } = deps.settings;
  const { nodeName, addresses, podCidr } = request;
  checkAgentRequest(request);
  const endpoints = await deps.endpoints();
  const members = endpoints.map((url) => bareHost(new URL(url).hostname));
  const isReserved = reservedForApi(network, { ...deps.hosts, own: [...deps.hosts.own, ...members] }, sender.address);
  // A node keeps a name that the API got later, because members verify its kubelet by that name.
  if (sender.isKnown ? isOfServices(network, nodeName) : isReserved(nodeName))
    throw new BadRequest(`join: "${nodeName}" is a name of the API: choose another one with --node-name`);
  const secrets = held.current();
  const nowMs = issuingTime(pki, secrets.ca, deps.time.now());
  const nodeKey = pki.keyFingerprint(await pki.requestedKey(request.kubeletClient));
  await deps.claimNode({
    nodeName,
    nodeKey,
    hasCertificate: provesName(deps, request, nodeKey),
    mustOwnName: sender.hasExpired,
    podCidr,
    cloud: request.cloud && { ...request.cloud, addresses },
    taints: request.taints,
    caMark: caMark(secrets.ca.certificatePem),
  });
  const client = async (requestPem: string, commonName: string, group: string): Promise<string> => {
    const subject = { commonName, organizations: [group, machineGroup(machineMark(nodeKey))] };
    const pem = await pki.certify(
      secrets.ca,
      await pki.requestedKey(requestPem),
      { subject, usages: ['client'] },
      nowMs,
    );
    // Other members and kubelets may not know a new CA yet.
    return pem + (secrets.caCrossPem ?? '');
  };
  const serving = {
    subject: { commonName: `system:node:${nodeName}`, organizations: ['system:nodes'] },
    usages: ['server'] as const,
    names: { dns: [nodeName], ips: addresses.filter((address) => !isReserved(address)) },
  };
  const servingCa = await kubeletCa(pki, secrets.ca, clusterName, nowMs);
  return {
    clusterName,
    kubeletClient: await client(request.kubeletClient, `system:node:${nodeName}`, 'system:nodes'),
    kubeletServing: await pki.certify(servingCa, await pki.requestedKey(request.kubeletServing), serving, nowMs),
    proxyClient: await client(request.proxyClient, 'system:kube-proxy', 'system:node-proxier'),
    caPem: caBundle(secrets),
    network,
    endpoints,
    trustId: trustIdOf(secrets),
    extraPodCidr: deps.extraPodCidr?.(),
  };
}

/** True if the request has a certificate of this cluster for its name and key. The certificate may have expired. */
function provesName(
  { pki, held }: AdmitAgentDeps,
  { nodeName, certificate = '' }: AgentJoinRequest,
  nodeKey: string,
): boolean {
  const earlier = pki.readCertificate(certificate);
  return (
    earlier?.subject.commonName === `system:node:${nodeName}` &&
    trustedCas(held.current()).some((ca) => earlier.isSignedBy(ca.certificatePem)) &&
    earlier.keyFingerprint() === nodeKey
  );
}
