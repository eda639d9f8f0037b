import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import type { Member } from '../runner/cluster.ts';
import { within } from '../runner/deadline.ts';
import { type Fault, majorityPauseMs, others, pickOne, type Stage } from './fault.ts';

const changeMs = 60_000;

/** Replaces a member that cannot be repaired, as an operator would. It may be running. */
export async function replace(stage: Stage, member: Member): Promise<void> {
  const { cluster, say } = stage;
  const by = pickOne(others(cluster, member));
  const id = await idOf(member, by);
  say(`remove ${member.name}`);
  await insist('remove a member', () => within(20_000, (signal) => by.admin.removeMember(id, { signal })));
  const ended = await Promise.race([
    member.process.untilEnd().then(() => true),
    stage.hold(changeMs).then(() => false),
  ]);
  if (!ended) stage.reportProblem(`${member.name} was removed but still runs`);
  await member.process.stop('SIGKILL');
  rmSync(join(member.site.mount, 'data'), { recursive: true, force: true });
  await stage.hold(300);
  say(`add ${member.name} again without data`);
  await insist('add a member', () => within(20_000, (signal) => by.admin.addMember([member.site.peerUrl], { signal })));
  member.process.start('--initial-cluster-state', 'existing');
  await eventually(`${member.name} answers`, async () => {
    await cluster.statusOf(member);
    return true;
  });
}

async function idOf({ name }: Member, by: Member): Promise<bigint> {
  return eventually(`${by.name} tells who ${name} is`, async () => {
    const members = await within(10_000, (signal) => by.admin.members({ signal }));
    return members.find((each) => each.name === name)?.id;
  });
}

/** Retries a change that is refused during another change or an election. A retry may report that the change was already made. */
async function insist(what: string, ask: () => Promise<unknown>): Promise<void> {
  await eventually(what, () =>
    ask().then(
      () => true,
      (error: unknown) => {
        if (/member not found|Peer URLs already exists/.test(String(error))) return true;
        throw error;
      },
    ),
  );
}

export const replaceFollower: Fault = {
  about: 'a follower is removed, loses its disk and is added again',
  longestPauseMs: majorityPauseMs,
  run: async (stage) => replace(stage, pickOne(await stage.cluster.followers())),
};

export const replaceLeader: Fault = {
  about: 'the leader is removed, loses its disk and is added again',
  longestPauseMs: majorityPauseMs,
  run: async (stage) => replace(stage, await stage.cluster.leader()),
};
