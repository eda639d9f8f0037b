import {
  type Cluster,
  createMemberSurvey,
  memberProcesses,
  serverOf,
  transportTo,
  transportToMembers,
} from '@trireme/dev-cluster';
import { membersPath } from '@trireme/membership';
import { readMemberRecord } from '@trireme/membership/node';
import { askMember } from './ask-member.ts';
import { askNodes } from './ask-nodes.ts';
import type { ClusterFacts, MemberStatus } from './cluster-status.ts';
import { answerTimeoutMs, measure, patientTimeoutMs } from './measure.ts';

type Machines = Exclude<Cluster, { by: 'up' }>;

/** The facts of a cluster whose machines were started one by one, as one of its servers or a laptop sees them. */
export async function collectMachines(cluster: Machines): Promise<ClusterFacts> {
  const found = await findMembers(cluster);
  const server = serverOf(cluster);
  const serving = found.members.filter(({ hasMajority }) => hasMajority).map(({ address }) => `https://${address}`);
  const nodes = await askNodes(
    serving.length > 0 ? transportToMembers(cluster, serving, patientTimeoutMs) : transportTo(cluster),
  );
  const facts = { name: cluster.clusterName, server, ...found, ...nodes };
  if (cluster.by === 'kubeconfig') return { ...facts, processes: [] };
  const egress = readMemberRecord(cluster.dataDir)?.network.egress ?? 'on';
  return { ...facts, egress, processes: memberProcesses(cluster.dataDir) };
}

/** Finds all members and asks each one. Needs no majority. */
export async function findMembers(cluster: Machines): Promise<Pick<ClusterFacts, 'members' | 'isMemberListPartial'>> {
  const { origin, hostname, port } = new URL(serverOf(cluster));
  const askAt = async ({
    url,
    ...known
  }: Pick<MemberStatus, 'id' | 'name' | 'isLearner'> & { readonly url: string }) => {
    const state = await askMember(transportToMembers(cluster, [url], patientTimeoutMs));
    return { ...known, address: new URL(url).host, ...state };
  };
  const survey = createMemberSurvey(cluster, answerTimeoutMs);
  const surveyed = await survey.ask();
  const serving = surveyed.find(({ report }) => report)?.url;
  // 0.1 has no list of members, and 0.2 needs a majority for it.
  const isOld = serving !== undefined && !surveyed.some(({ report }) => report?.version);
  const isMemberListPartial = isOld && (await measure(survey.connect(serving), membersPath)).problem !== undefined;
  await survey.close();
  const first = await Promise.all(
    surveyed.length > 0
      ? surveyed.map(({ report, ...known }) => askAt(known))
      : [askAt({ name: hostname, url: origin })],
  );
  // Later releases also know the others without a majority.
  const remembered = first.find(({ health }) => health)?.health?.members ?? [];
  const rest = await Promise.all(
    remembered.map(({ id, name, isLearner, url, peerUrl }) => {
      const found = first.find((each) => each.id === id);
      const likelyUrl = `https://${URL.canParse(peerUrl) ? new URL(peerUrl).hostname : name}:${port || 443}`;
      if (!found) return askAt({ id, name, isLearner, url: url ?? likelyUrl });
      return { ...found, name: name === id ? found.name : name };
    }),
  );
  // A member that answers, and that the others do not know, may run a cluster of its own.
  const others = first.filter(
    ({ id, state }) => rest.length === 0 || (state !== 'silent' && !rest.some((each) => each.id === id)),
  );
  return { members: [...rest, ...others].map((member, at) => ({ ordinal: at + 1, ...member })), isMemberListPartial };
}
