import { join } from 'node:path';
import { mustRun, runCommand } from '@trireme/adapter-system';
import { beforeAll, expect, test } from 'vitest';

const probe = ['unshare', '--net', process.execPath, join(import.meta.dirname, 'traffic-probe.ts')] as const;
const able = (await runCommand('unshare', ['--net', 'sh', '-c', 'iptables -S && nft list ruleset'])).code === 0;
if (!able) console.warn('SKIPPED: no network namespace with iptables and nft can be made here');

interface Shown {
  readonly iptables: string;
  readonly legacy: string;
  readonly nft: string;
}
let shown: Readonly<Record<'untouched' | 'before' | 'during' | 'repeated' | 'after', Shown> & { orders: string[] }>;

beforeAll(async () => {
  const [command, ...args] = probe;
  if (able) shown = JSON.parse(await mustRun(command, args));
});

const real = test.runIf(able);

real('a machine whose firewalls stop nothing is left as it is', () => {
  expect(shown.untouched.nft).toBe('');
});

real('forwarded packets of the cluster pass iptables, which still works', () => {
  expect(shown.before.iptables).toContain('-P FORWARD DROP');
  const rules = shown.during.iptables.split('\n');
  const chain = /^-A FORWARD -j (TRIREME-\w+)$/m.exec(shown.during.iptables)?.[1];
  expect(rules).toContain(`-A ${chain} -s 10.244.0.0/16 -j ACCEPT`);
  expect(rules).toContain(`-A ${chain} -d 10.43.1.0/24 -j ACCEPT`);
});

real('they also pass the legacy backend', ({ skip }) => {
  skip(shown.before.legacy === '');
  expect(shown.during.legacy).toContain('-A FORWARD -j TRIREME-');
});

real('Docker and Calico decide first, also if the rule of the cluster was there before', () => {
  expect(shown.orders).toEqual(['DOCKER TRIREME REJECT', 'DOCKER cali TRIREME REJECT']);
});

real('packets for the machine pass only from the link of the cluster', () => {
  const chain = /^-A INPUT -j (TRIREME-IN-\w+)$/m.exec(shown.during.iptables)?.[1];
  expect(shown.during.iptables.split('\n').filter((rule) => rule.startsWith(`-A ${chain} `))).toEqual([
    `-A ${chain} -s 10.244.0.0/16 -i tr-abc -j ACCEPT`,
    `-A ${chain} -s 10.43.1.0/24 -i tr-abc -j ACCEPT`,
  ]);
});

real('they pass every chain of nftables that stops packets, and no other', () => {
  const chains = shown.during.nft.split(/^\tchain /m).filter((text) => text.includes('comment "trireme abc"'));
  expect(chains.map((text) => text.split(' ')[0])).toEqual(['forward', 'input', 'filter_FORWARD']);
  expect(chains[1]?.match(/.* accept .*/g)).toEqual([expect.stringContaining('iifname "tr-abc" ip saddr')]);
  expect(chains[2]).toMatch(/ip saddr \{[^}]+\} accept[\s\S]+reject with/);
});

real('is the same when it is repeated, and leaves nothing behind', () => {
  expect(shown.repeated).toEqual(shown.during);
  expect(shown.after).toEqual(shown.before);
});
