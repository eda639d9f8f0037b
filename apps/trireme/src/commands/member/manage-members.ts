import { formatTable, withCommandName } from '@trireme/adapter-terminal';
import {
  askMember,
  type Cluster,
  type ClusterChoice,
  changeSpec,
  createMemberSurvey,
  findCluster,
  findClusterToChange,
} from '@trireme/dev-cluster';
import { addressesPath, type ListedMember, membersPath } from '@trireme/membership';
import { versionText } from '@trireme/upgrade-api';

export async function listMembers(choice: ClusterChoice): Promise<void> {
  const cluster = findCluster(choice);
  const members = await readMembers(cluster);
  const survey = createMemberSurvey(cluster);
  const reports = new Map((await survey.ask()).map(({ id, report }) => [id, report]));
  await survey.close();
  const versionOf = (id: string): string => (reports.get(id) ? versionText(reports.get(id)?.version) : 'unknown');
  const rows = members.map(({ id, name, peerUrl, isLearner }) => [
    name,
    id,
    peerUrl,
    isLearner ? 'learner' : 'voter',
    versionOf(id),
  ]);
  process.stdout.write(`${formatTable(['NAME', 'ID', 'ADDRESS', 'ROLE', 'VERSION'], rows)}\n`);
}

export async function findMembers(addresses: readonly string[], choice: ClusterChoice): Promise<void> {
  const cluster = findClusterToChange(choice);
  await askMember(cluster, { what: 'find the members', method: 'POST', path: addressesPath, body: { addresses } });
  await askMember(cluster, { what: `find the members at ${addresses.join(', ')}`, method: 'GET', path: membersPath });
  process.stdout.write(
    withCommandName('A majority is connected, and stores its addresses now. See ./trireme member list\n'),
  );
}

export async function removeMember(given: string, choice: ClusterChoice): Promise<void> {
  const cluster = findClusterToChange(choice);
  const name = (await readMembers(cluster)).find(({ id }) => id === given)?.name ?? given;
  const request = { what: `remove member ${given}`, method: 'DELETE', path: `${membersPath}/${given}` } as const;
  // A member cannot remove itself, so another one is asked.
  const asked = cluster.by === 'up' ? cluster.spec.members.find((member) => member.name !== name) : undefined;
  await askMember(cluster, request, asked?.apiPort);
  // The keeper ends the member's processes when it sees the new spec.
  if (cluster.by === 'up')
    await changeSpec(cluster.clusterName, 'member remove', (spec) => ({
      ...spec,
      members: spec.members.filter((member) => member.name !== name),
    }));
  const keys =
    'It had the keys of the cluster. If its machine is not yours any more, replace them: ./trireme certificate rotate-ca --overlap 1h, then rotate-service-account-key\n';
  process.stdout.write(withCommandName(`Removed member ${name}.\n${keys}`));
}

function readMembers(cluster: Cluster): Promise<readonly ListedMember[]> {
  return askMember(cluster, { what: 'list members', method: 'GET', path: membersPath });
}
