import { CodedError } from '@trireme/base';
import { expect, it } from 'vitest';
import { chooseTarget, describeChoice, type Sources, type TargetRequest } from './choose-target.ts';
import type { Keeper, Target } from './target.ts';

const cluster = (name: string, ca: string, more: Partial<Target> = {}): Target => ({
  ...{ name, cas: [ca], urls: [`https://${name}`], kubeconfig: `/${name}` },
  ...{ members: [], nodes: [], knownMembers: [], ...more },
});
const member = { name: 'm1', ordinal: 1, directory: '/m1', url: 'https://m1', peerUrl: undefined };
const local = { members: [member], knownMembers: [{ id: '1', ...member }] };
const up = cluster('trireme', 'up', { ...local, keeper: {} as Keeper });
const shop = cluster('shop', 'shop', { ...local, keeper: {} as Keeper });
const server = cluster('office', 'office', { ...local, directory: '/server' });
const missing = new CodedError('no-context', 'no such context');
const broken = new CodedError('bad-kubeconfig', 'broken file');

const laptop: Sources = {
  flag: cluster('given', 'given'),
  variable: undefined,
  home: cluster('home', 'home'),
  kept: new Map(),
  server: cluster('trireme', '', { cas: [], urls: [], directory: '/empty' }),
  node: undefined,
  ownContexts: new Map(),
};
const withUp = { kept: new Map([['trireme', up]]) };
const onlyShop = { kept: new Map([['shop', shop]]) };
const prod = { variable: cluster('prod', 'prod') };
const node = { node: cluster('joined', 'joined') };
const user = { as: 'user' } as const;
const machine = { as: 'machine' } as const;
const changes = { effect: 'changes' } as const;

function choose(request: Partial<TargetRequest>, sources: Partial<Sources>) {
  return chooseTarget({ as: 'administrator', effect: 'reads', ...request }, { ...laptop, ...sources });
}

it.each<[string, Partial<TargetRequest>, Partial<Sources>, string]>([
  ['--name before $KUBECONFIG', { ...user, name: 'trireme' }, { ...withUp, ...prod }, 'trireme, --name'],
  ['--data-dir before up', { dataDir: '/server' }, { ...withUp, server }, 'office, --data-dir'],
  ['--kubeconfig before all', { ...changes, kubeconfig: '/given' }, { ...withUp, ...prod }, 'given, --kubeconfig'],
  ['--context in $KUBECONFIG', { ...changes, context: 'prod' }, { ...withUp, ...prod }, 'prod, --context'],
  ['--context in ~/.kube/config', { context: 'home' }, withUp, 'home, --context'],
  ["a user's --context of this machine", { ...user, context: 'a' }, { ...withUp, home: missing }, 'trireme, --context'],
  ['$KUBECONFIG for a user', { ...user, ...changes }, { ...withUp, ...prod }, 'prod, $KUBECONFIG, not trireme'],
  ['this machine for an administrator', {}, { ...withUp, ...prod }, 'trireme, this machine, not prod'],
  ['this machine beside a broken $KUBECONFIG', {}, { ...withUp, variable: broken }, 'trireme, this machine'],
  ['this machine before ~/.kube/config', user, withUp, 'trireme, this machine'],
  ['up before the server', {}, { ...withUp, server }, 'trireme, this machine'],
  ['the server under any name', {}, { ...onlyShop, server }, 'office, this machine'],
  ['$KUBECONFIG without a cluster here', { effect: 'saves' }, prod, 'prod, $KUBECONFIG'],
  ['~/.kube/config last', { ...user, ...changes }, {}, 'home, ~/.kube/config'],
  ['a node, if the command accepts it', { ...changes, accepts: 'node' }, node, 'joined, this machine'],
  [
    'no node that has not joined',
    { accepts: 'node' },
    { node: cluster('left', '', { cas: [] }) },
    'home, ~/.kube/config',
  ],
  ['no node otherwise', {}, node, 'home, ~/.kube/config'],
  ['an empty directory to fill', { ...machine, accepts: 'empty-directory' }, prod, 'trireme, this machine'],
  [
    'another CA under the same name',
    {},
    { ...withUp, variable: { ...up, cas: ['b'] } },
    'trireme, this machine, not trireme',
  ],
  [
    'one CA in common',
    {},
    { ...withUp, variable: cluster('alias', '', { cas: ['old', 'up'] }) },
    'trireme, this machine',
  ],
])('chooses %s', (_, request, sources, expected) => {
  const { target, source, other } = choose(request, sources);
  expect(`${target.name}, ${source}${other ? `, not ${other.target.name}` : ''}`).toBe(expected);
});

it.each<[string, Partial<TargetRequest>, Partial<Sources>, string]>([
  ['to change the current context of ~/.kube/config', changes, {}, 'add: --context home'],
  ['to change the current context of $KUBECONFIG', changes, prod, 'add: --context prod'],
  ["the administrator's credentials for a broken $KUBECONFIG", user, { ...withUp, variable: broken }, 'broken file'],
  [
    'them for a missing one',
    { ...user, context: 'a' },
    { ...withUp, variable: missing, home: missing },
    'no such context',
  ],
  ['a kubeconfig for a command that needs files', machine, prod, 'no cluster "trireme"'],
  ['a kubeconfig for a name', { name: 'trireme' }, prod, 'no cluster "trireme"'],
  ['a kubeconfig while up has other clusters', {}, { ...onlyShop, ...prod }, 'Choose one with --name'],
  ['the server for another name', { name: 'shop' }, { server }, 'no cluster "shop"'],
  ['a directory without a member', { dataDir: '/empty' }, withUp, 'holds no member'],
  ['two flags', { name: 'shop', context: 'prod' }, onlyShop, 'Give one'],
  ['nothing at all', {}, { home: missing }, 'Create it with'],
])('refuses %s', (_, request, sources, why) => {
  expect(() => choose(request, sources)).toThrow(why);
});

it("gives a user's kubeconfig the members of its own cluster only", () => {
  const spare = (variable: Target) => choose(user, { ...onlyShop, variable }).target.spareUrls;
  expect(spare(cluster('alias', 'shop'))).toEqual(['https://shop', 'https://m1']);
  expect(spare(cluster('shop', 'other'))).toEqual([]);
  expect(choose({ ...user, ...changes }, { ...onlyShop, variable: cluster('drill', 'shop') }).target.spareUrls).toEqual(
    [],
  );
});

it('names the flag for another cluster of this machine', () => {
  const kept = new Map([...withUp.kept, ...onlyShop.kept]);
  expect(describeChoice(choose(machine, { kept, variable: cluster('alias', 'shop') }), 'reads')).toBe(
    'Using the cluster trireme at https://trireme (from this machine), not alias at https://alias (from $KUBECONFIG). For that one, add: --name shop',
  );
});
