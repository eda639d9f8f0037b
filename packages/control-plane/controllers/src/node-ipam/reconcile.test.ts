import { cidrsOverlap, formatCidr, parseCidr } from '@trireme/base';
import type { Node } from '@trireme/schema/types/core/v1';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createView, describePlan } from '../testing/index.ts';
import { createNodeIpamController, firstFree } from './reconcile.ts';

const node = (name: string, ...podCIDRs: readonly string[]): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, uid: name },
  spec: podCIDRs.length > 0 ? { podCIDR: podCIDRs[0], podCIDRs } : {},
});

describe('CIDRs', () => {
  it.each([
    ['10.244.0.0/16', '10.244.0.0/16'],
    ['10.244.7.9/24', '10.244.7.0/24'],
    ['0.0.0.0/0', '0.0.0.0/0'],
    ['fd00::/48', 'fd00::/48'],
    ['2001:db8:0:0:1:0:0:0/80', '2001:db8:0:0:1::/80'],
    ['::/0', '::/0'],
    ['1:2:3:4:5:6:7:8/128', '1:2:3:4:5:6:7:8/128'],
  ])('%s reads %s', (text, expected) => {
    expect(formatCidr(parseCidr(text))).toBe(expected);
  });

  it.each(['', '10.0.0.0', '10.0.0/8', '256.0.0.0/8', '10.0.0.0/33', '1::2::3/64', 'g::/8', '10.0.0.0/'])(
    '%s is none',
    (text) => {
      expect(() => parseCidr(text)).toThrow('is no CIDR');
    },
  );

  it('finds the first block that overlaps no taken one', () => {
    const range = parseCidr('10.0.0.0/24');
    const blocks = Array.from({ length: 8 }, (_, i) => parseCidr(`10.0.0.${i * 32}/27`));
    const some = fc.array(fc.tuple(fc.nat(255), fc.integer({ min: 23, max: 32 })), { maxLength: 12 });
    fc.assert(
      fc.property(some, (pairs) => {
        const taken = pairs.map(([host, prefix]) => parseCidr(`10.0.0.${host}/${prefix}`));
        const model = blocks.find((block) => !taken.some((each) => cidrsOverlap(block, each)));
        expect(firstFree(range, 27, taken)).toEqual(model);
      }),
    );
  });
});

describe('node ipam', () => {
  const plan = (objects: readonly Node[], options: Partial<Parameters<typeof createNodeIpamController>[0]> = {}) =>
    createNodeIpamController({ clusterCidrs: ['10.244.0.0/16'], ...options }).reconcile('all', createView(objects), 0);

  it('assigns each new node its own block, and changes no present one', () => {
    expect(describePlan(plan([node('a'), node('b', '10.244.0.0/24'), node('c')]))).toEqual([
      'patch nodes a {"spec":{"podCIDR":"10.244.1.0/24","podCIDRs":["10.244.1.0/24"]}}',
      'patch nodes c {"spec":{"podCIDR":"10.244.2.0/24","podCIDRs":["10.244.2.0/24"]}}',
    ]);
  });

  it('assigns a block of each address family outside the service range, and reports when none is left', () => {
    const clusterCidrs = ['10.0.0.0/23', 'fd00::/48'];
    const full = plan([node('a'), node('b')], { clusterCidrs, reservedCidrs: ['10.0.0.0/25'] });
    expect(describePlan(full)).toEqual([
      'patch nodes a {"spec":{"podCIDR":"10.0.1.0/24","podCIDRs":["10.0.1.0/24","fd00::/64"]}}',
      'patch nodes b {"metadata":{"annotations":{"trireme.dev/full-pod-ranges":"10.0.0.0/23"}}}',
    ]);
    expect(full.requeueAfterMs).toBe(30_000);
  });

  it('names the cure, and takes a block of an added range only for the family that is full', () => {
    const metadata = { name: 'b', annotations: { 'trireme.dev/full-pod-ranges': '10.0.0.0/24' } };
    const all = [node('a', '10.0.0.0/24', 'fd00::/64'), { ...node('b'), metadata }];
    const clusterCidrs = ['10.0.0.0/24', 'fd00::/48'];
    expect(describePlan(plan(all, { clusterCidrs })).join()).toMatch(
      /^event Warning CIDRNotAvailable.*--extra-pod-cidr/,
    );
    expect(describePlan(plan(all, { clusterCidrs: [...clusterCidrs, 'fd00:1::/48', '10.7.0.0/16'] }))).toEqual([
      'patch nodes b {"metadata":{"annotations":{"trireme.dev/full-pod-ranges":null}},"spec":{"podCIDR":"10.7.0.0/24","podCIDRs":["10.7.0.0/24","fd00:0:0:1::/64"]}}',
    ]);
  });

  it('works only for a node that needs or frees a block', () => {
    const [watch] = createNodeIpamController({ clusterCidrs: ['10.244.0.0/16'] }).watches;
    const [served, waiting, deleted] = [node('a', '10.244.0.0/24'), node('b'), node('c', '10.244.1.0/24')];
    const view = createView([served, waiting]);
    expect([served, waiting, deleted].map((each) => watch?.keys(each, view, undefined))).toEqual([
      [],
      ['all'],
      ['all'],
    ]);
  });
});
