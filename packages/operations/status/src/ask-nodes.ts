import { clockOffset } from '@trireme/adapter-system';
import type { HttpTransport } from '@trireme/ports';
import { acmeStateMap, readAcmeState } from '@trireme/rules/acme';
import { isNodeReady, podRangeProblem } from '@trireme/rules/nodes';
import { claimOfVolume, isHeldByMove } from '@trireme/rules/volumes';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { countPaths } from '@trireme/service-proxy';
import { isForeignNode, versionOfKubelet, versionText } from '@trireme/upgrade-api';
import { claimStatusesOf, type NodeCopies, nodeCopiesOf } from './claim-status.ts';
import type { ClusterFacts, NodeStatus } from './cluster-status.ts';
import { jsonOf, measure, patientTimeoutMs } from './measure.ts';
import { replicatedStatusesOf } from './replicated-status.ts';
import { parseScrape } from './scrape.ts';

const kubeletsAtOnce = 16;

/** The nodes of the API, after the `expected` ones. Closes the transport. */
export async function askNodes(
  transport: HttpTransport,
  expected: readonly string[] = [],
): Promise<
  Pick<
    ClusterFacts,
    | 'nodes'
    | 'nodesProblem'
    | 'podsProblem'
    | 'claims'
    | 'lostClaims'
    | 'movingClaims'
    | 'replicated'
    | 'claimsProblem'
    | 'acmeCertificates'
    | 'acmeProblem'
  >
> {
  const [listed, podList, volumeList, claimList, acme] = await Promise.all([
    measure(transport, '/api/v1/nodes', patientTimeoutMs),
    measure(transport, '/api/v1/pods', patientTimeoutMs),
    measure(transport, '/api/v1/persistentvolumes', patientTimeoutMs),
    measure(transport, '/api/v1/persistentvolumeclaims', patientTimeoutMs),
    measure(
      transport,
      `/api/v1/namespaces/${acmeStateMap.namespace}/configmaps/${acmeStateMap.name}`,
      patientTimeoutMs,
    ),
  ]);
  const items = jsonOf<{ items?: readonly Node[] }>(listed)?.items;
  const pods = jsonOf<{ items?: readonly Pod[] }>(podList)?.items;
  const byName = new Map((items ?? []).map((node) => [node.metadata.name ?? '', node]));
  const kubelets = await askKubelets(transport, items?.filter(isNodeReady) ?? []);
  await transport.close?.();
  const paths = countPaths(items ?? []);
  const nodes = [...new Set([...expected, ...byName.keys()])].map((name): NodeStatus => {
    const node = byName.get(name);
    const condition = (type: string) => node?.status?.conditions?.find((each) => each.type === type);
    const kubeletVersion = node?.status?.nodeInfo?.kubeletVersion;
    const ready = node !== undefined && isNodeReady(node);
    const isForeign = node !== undefined && isForeignNode(node);
    const pressure = condition('DiskPressure')?.status;
    const { copies: _, ...kubelet } = kubelets.get(name) ?? {};
    return {
      name,
      ready,
      address: node?.status?.addresses?.find((address) => address.type === 'InternalIP')?.address ?? '',
      podCidr: node?.spec?.podCIDRs?.join() ?? '',
      podRangeProblem: podRangeProblem(node),
      pods: pods?.filter((pod) => pod.spec.nodeName === name).length,
      routes: paths.get(name),
      version: isForeign ? kubeletVersion : kubeletVersion && versionText(versionOfKubelet(kubeletVersion)),
      ...(isForeign && { isForeign }),
      hasDiskPressure: pressure === 'True' || pressure === 'False' ? pressure === 'True' : undefined,
      ...(ready ? kubelet : { problem: node ? condition('Ready')?.message : 'it has not registered' }),
    };
  });
  const volumes = jsonOf<{ items?: readonly PersistentVolume[] }>(volumeList)?.items;
  const claims = jsonOf<{ items?: readonly PersistentVolumeClaim[] }>(claimList)?.items;
  return {
    nodes,
    nodesProblem: items ? undefined : (listed.problem ?? 'the answer is no list of nodes'),
    podsProblem: pods ? undefined : (podList.problem ?? 'the answer is no list of pods'),
    claims: volumes && claimStatusesOf(volumes, (name) => kubelets.get(name)?.copies),
    lostClaims: claims?.flatMap(({ metadata, spec, status }) =>
      status?.phase === 'Lost' ? { name: `${metadata.namespace}/${metadata.name}`, volume: spec.volumeName ?? '' } : [],
    ),
    movingClaims: volumes && [...new Set(volumes.filter(isHeldByMove).map(claimOfVolume))],
    claimsProblem: volumes && claims ? undefined : (volumeList.problem ?? claimList.problem ?? 'the answer is no list'),
    acmeCertificates: acme.problem === undefined ? readAcmeState(jsonOf(acme)).certificates : undefined,
    // If the API does not answer at all, `nodesProblem` says so.
    acmeProblem: items && acme.problem !== undefined && acme.status !== 404 ? acme.problem : undefined,
    replicated: volumes && items && replicatedStatusesOf(volumes, items),
  };
}

type KubeletFacts = Pick<
  NodeStatus,
  'clockOffsetMs' | 'certificateExpiresMs' | 'strayVolumes' | 'strayCopies' | 'problem'
> & {
  readonly copies?: NodeCopies;
};

/** In a large cluster, the kubelets that it does not reach in time stay unmeasured. */
async function askKubelets(transport: HttpTransport, nodes: readonly Node[]): Promise<Map<string, KubeletFacts>> {
  const found = new Map<string, KubeletFacts>();
  const waiting = nodes.map((node) => node.metadata.name ?? '');
  const deadlineMs = performance.now() + patientTimeoutMs;
  const work = async (): Promise<void> => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift())
      found.set(name, performance.now() < deadlineMs ? await askKubelet(transport, name) : { problem: 'out of time' });
  };
  await Promise.all(Array.from({ length: kubeletsAtOnce }, work));
  return found;
}

async function askKubelet(transport: HttpTransport, name: string): Promise<KubeletFacts> {
  const answer = await measure(transport, `/api/v1/nodes/${encodeURIComponent(name)}/proxy/metrics`);
  if (answer.problem !== undefined) return { problem: answer.problem };
  const scrape = parseScrape(answer.text);
  const { value } = scrape;
  const shownMs = value('trireme_node_time_seconds', 1000);
  const leftMs = value('kubelet_certificate_manager_client_ttl_seconds', 1000);
  const strayVolumes = scrape.all('trireme_volume_stray').flatMap(({ labels }) => labels.path ?? []);
  const strayCopies = scrape.all('trireme_replicated_stray').flatMap(({ labels }) => labels.path ?? []);
  return {
    ...(strayVolumes.length > 0 && { strayVolumes }),
    ...(strayCopies.length > 0 && { strayCopies }),
    clockOffsetMs: shownMs === undefined ? undefined : Math.round(clockOffset(shownMs, answer)),
    certificateExpiresMs: leftMs === undefined ? undefined : Math.round(answer.receivedMs + leftMs),
    copies: nodeCopiesOf(scrape),
  };
}
