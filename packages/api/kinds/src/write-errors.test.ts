import type { Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import type { Changes } from '../test/findings.ts';
import { changeFindings, created, createFindings, withChanges } from '../test/findings.ts';
import { goodPod } from '../test/good-pod.ts';
import { podKind } from './core/pod/kind.ts';
import { writeErrors } from './write-errors.ts';

const sysctls = [{ name: 'net.ipv4.tcp_syncookies', value: '1' }];
const conditions = [{ type: 'not a name', status: 'True' }];
/** An earlier release may have stored it. */
const faulty = created(
  podKind,
  withChanges(goodPod, [
    ['spec/hostNetwork', true],
    ['spec/securityContext', { sysctls }],
    ['metadata/finalizers', ['example.com/hold']],
  ]),
);
const stored: Pod = { ...faulty, status: { ...faulty.status, conditions } };

describe('faults of a stored object', () => {
  it('refuse a new object', () => {
    expect(createFindings(podKind, faulty)).toEqual([expect.stringContaining("when 'hostNetwork' is true")]);
  });

  it.each<[string, string, Changes]>([
    ['the end of its finalizers', '', { 'metadata/finalizers': undefined }],
    ['a new image', '', { 'spec/containers/0/image': 'busybox:1.37' }],
    [
      'a status with another order',
      'status',
      { 'status/conditions': [{ type: 'Ready', status: 'True' }, ...conditions] },
    ],
    ['a resize', 'resize', { 'spec/containers/0/resources/requests/cpu': '600m' }],
    [
      'an ephemeral container',
      'ephemeralcontainers',
      { 'spec/ephemeralContainers': [{ name: 'debug', image: 'busybox' }] },
    ],
  ])('allow %s', (_, subresource, changes) => {
    expect(changeFindings(podKind, stored, subresource, Object.entries(changes))).toEqual([]);
  });

  it('are marked, so that the client gets a warning', () => {
    const errors = writeErrors({ kind: podKind, object: stored, old: stored, subresource: '' });
    expect(errors).toMatchObject([{ field: 'spec.securityContext.sysctls[0].name', isRatcheted: true }]);
  });

  it('excuse no other value of the field', () => {
    expect(changeFindings(podKind, stored, 'status', [['status/conditions/0/type', 'no name']])).toEqual([
      expect.stringContaining('"no name"'),
    ]);
  });
});
