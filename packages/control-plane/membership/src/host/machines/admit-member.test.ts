import {
  type AddMemberRequest,
  type StoreMember,
  StoreMemberError,
  type StoreMemberInfo,
  silentLogger,
} from '@trireme/ports';
import { expect, it } from 'vitest';
import { admitMember } from './admit-member.ts';

const urlOf = (id: bigint): string => `https://10.0.0.${id}:2380`;

function setUp() {
  const members = new Map<bigint, StoreMemberInfo>();
  const removed = new Set<bigint>();
  const add = ({ id = 0n, name = '', peerUrls, isLearner = false }: AddMemberRequest): StoreMemberInfo => {
    if (members.has(id) || removed.has(id)) throw new StoreMemberError('member-exists', `${id} is taken`);
    const info = { id, name, peerUrls, clientUrls: [], isLearner };
    members.set(id, info);
    return info;
  };
  for (const id of [1n, 2n, 3n]) add({ id, name: `m${id}`, peerUrls: [urlOf(id)] });
  const member: Pick<StoreMember, 'members' | 'addMember' | 'removeMember'> = {
    members: async () => [...members.values()],
    addMember: async (request) => add(request),
    async removeMember(id) {
      if (!members.delete(id)) throw new StoreMemberError('member-not-found', `${id} is not there`);
      removed.add(id);
    },
  };
  const running = new Set<bigint>();
  const answers = async ({ id }: StoreMemberInfo) => running.has(id);
  const admit = (id: bigint, peerUrl: string, more = {}) =>
    admitMember({ member, logger: silentLogger, answers }, 'test', {
      memberId: String(id),
      name: 'm',
      peerUrl,
      ...more,
    });
  return { members, admit, running };
}

it('adds a new member as a learner, and returns the other members', async () => {
  const { members, admit } = setUp();
  const answer = await admit(4n, urlOf(4n));
  expect(members.get(4n)).toMatchObject({ isLearner: true, peerUrls: [urlOf(4n)] });
  expect(answer).toMatchObject({ memberId: '4', clusterName: 'test' });
  expect(answer.peers.map(({ id }) => id)).toEqual(['1', '2', '3', '4']);
});

it('recognizes a repeated request', async () => {
  const { members, admit } = setUp();
  const [first, second] = await Promise.all([admit(4n, urlOf(4n)), admit(4n, urlOf(4n))]);
  expect(second).toEqual(first);
  expect(await admit(4n, urlOf(4n))).toEqual(first);
  expect(members.size).toBe(4);
});

it('removes the old member at the same URL, which has lost its data', async () => {
  const { members, admit } = setUp();
  await admit(9n, urlOf(2n));
  expect([...members.keys()]).toEqual([1n, 3n, 9n]);
  expect(members.get(9n)?.isLearner).toBe(true);
});

it('removes the member that a machine was before, at another address, but not one of another name', async () => {
  const { members, admit } = setUp();
  expect(await admit(8n, urlOf(8n), { name: 'copy', replaces: '2' })).toMatchObject({ replaced: [] });
  expect(await admit(9n, urlOf(9n), { name: 'm2', replaces: '2' })).toMatchObject({ replaced: ['2'] });
  expect([...members.keys()]).toEqual([1n, 3n, 8n, 9n]);
});

it('never replaces a member that answers, and names both remedies', async () => {
  const { members, admit, running } = setUp();
  running.add(2n);
  await expect(admit(9n, urlOf(2n))).rejects.toThrow(/m2 runs.*--advertise-address.*member remove 2$/);
  await expect(admit(9n, urlOf(9n), { name: 'm2', replaces: '2' })).rejects.toThrow(/--name.*member remove 2$/);
  expect([...members.keys()]).toEqual([1n, 2n, 3n]);
});

it('refuses a second member of one name, and names both remedies', async () => {
  const { members, admit } = setUp();
  await expect(admit(9n, urlOf(9n), { name: 'm2' })).rejects.toThrow(/10.0.0.2.*member remove 2\. .*--name/);
  await Promise.allSettled([admit(7n, urlOf(7n)), admit(8n, urlOf(8n))]);
  expect(members.has(2n) && !members.has(9n)).toBe(true);
  expect(members.has(7n) && members.has(8n)).toBe(false);
});
