import { formatTable, withCommandName } from '@trireme/adapter-terminal';
import { changeSpec } from '@trireme/dev-cluster';
import { addressesPath, type ListedMember, membersPath } from '@trireme/membership';
import { askCluster, createMemberSurvey, type Target } from '@trireme/target';
import { versionText } from '@trireme/upgrade-api';
import type { ClusterOptions } from '../options/index.ts';

export async function listMembers(options: ClusterOptions): Promise<void> {
  const cluster = options.target();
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

export async function findMembers(addresses: readonly string[], options: ClusterOptions): Promise<void> {
  const cluster = options.target();
  await askCluster(cluster, { what: 'find the members', method: 'POST', path: addressesPath, body: { addresses } });
  await askCluster(cluster, { what: `find the members at ${addresses.join(', ')}`, method: 'GET', path: membersPath });
  process.stdout.write(
    withCommandName('A majority is connected, and stores its addresses now. See ./trireme member list\n'),
  );
}

export async function removeMember(given: string, options: ClusterOptions): Promise<void> {
  const cluster = options.target();
  const name = (await readMembers(cluster)).find(({ id }) => id === given)?.name ?? given;
  const request = { what: `remove member ${given}`, method: 'DELETE', path: `${membersPath}/${given}` } as const;
  // A member cannot remove itself, so another one is asked.
  const asked = cluster.keeper ? cluster.members.find((member) => member.name !== name) : undefined;
  await askCluster(cluster, request, asked && [asked.url]);
  // The keeper ends the member's processes when it sees the new spec.
  if (cluster.keeper)
    await changeSpec(cluster.name, 'member remove', (spec) => ({
      ...spec,
      members: spec.members.filter((member) => member.name !== name),
    }));
  const keys =
    'It had the keys of the cluster. If its machine is not yours any more, replace them: ./trireme certificate rotate-ca --overlap 1h, then rotate-service-account-key\n';
  process.stdout.write(withCommandName(`Removed member ${name}.\n${keys}`));
}

function readMembers(cluster: Target): Promise<readonly ListedMember[]> {
  return askCluster(cluster, { what: 'list members', method: 'GET', path: membersPath });
}
