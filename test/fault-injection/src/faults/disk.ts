import { eventually } from '@trireme/programs';
import type { Member } from '../runner/cluster.ts';
import { type Fault, majorityPauseMs, names, pickOne, type Stage } from './fault.ts';

/** How long disks stay full after every member has noticed, and the limit for noticing. */
const fullMs = 3_000;
const noticeWithinMs = 100_000;
const bulkClients = 4;

/** Keeps disks full while members write, including space that the members free. */
async function fillFor({ say, hold, reportProblem }: Stage, members: readonly Member[]): Promise<void> {
  say(`the disks of ${names(members)} are full`);
  const saidBefore = new Map(members.map((member) => [member, member.process.output().length]));
  const unaware = (): readonly Member[] =>
    members.filter(({ process }, i) => {
      const said = process.output().slice(saidBefore.get(members[i] as Member));
      return process.running && !/disk .*is full|no space/i.test(said);
    });
  const fill = async (): Promise<void> => {
    for (const { ballast } of members) ballast.fill();
    await hold(500);
  };
  for (let left = noticeWithinMs; left > 0 && unaware().length > 0; left -= 500) await fill();
  if (unaware().length > 0) reportProblem(`${names(unaware())} did not notice the full disk, so nothing was tested`);
  say('all of them have noticed');
  for (let left = fullMs; left > 0; left -= 500) await fill();
}

function drop({ say }: Stage, members: readonly Member[]): void {
  for (const { ballast } of members) ballast.drop();
  say(`the disks of ${names(members)} have space again`);
}

const filling = (
  about: string,
  choose: (stage: Stage) => Promise<readonly Member[]>,
  more?: Partial<Fault>,
): Fault => ({
  about,
  bulkClients,
  async run(stage) {
    const members = await choose(stage);
    await fillFor(stage, members);
    for (const { name, process } of members)
      if (!process.running) stage.reportProblem(`member ${name} ended with ${process.ended} on a full disk`);
    drop(stage, members);
  },
  ...more,
});

export const fullFollower = filling(
  'the disk of a follower is full',
  async ({ cluster }) => [pickOne(await cluster.followers())],
  { longestPauseMs: majorityPauseMs },
);
export const fullLeader = filling('the disk of the leader is full', async ({ cluster }) => [await cluster.leader()]);
export const fullAll = filling('all disks are full', async ({ cluster }) => cluster.members);

export const killOnFullDisk: Fault = {
  about: 'kill -9 of a member with a full disk, and restart before space is freed',
  bulkClients,
  async run(stage) {
    const member = await stage.cluster.leader();
    await fillFor(stage, [member]);
    stage.say(`kill -9 of ${member.name}`);
    await member.process.stop('SIGKILL');
    member.ballast.fill();
    stage.say(`start ${member.name} on its full disk`);
    member.process.start();
    // Freeing the disk earlier could let the cluster recover before the process ends, and then it would stay down.
    const state = await eventually(`${member.name} serves or ends`, async () => {
      if (!member.process.running) return `ended with ${member.process.ended}`;
      await stage.cluster.statusOf(member);
      return 'serves';
    });
    stage.say(`${member.name} ${state}: ${lastLine(member)}`);
    drop(stage, [member]);
  },
};

function lastLine({ process }: Member): string {
  return process.output().trimEnd().split('\n').at(-1) ?? '';
}
