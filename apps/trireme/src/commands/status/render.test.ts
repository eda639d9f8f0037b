import type { ClusterStatus } from '@trireme/status';
import { expect, it } from 'vitest';
import { renderStatus } from './render.ts';

const render = (change: Partial<ClusterStatus>): string =>
  renderStatus(
    { name: 'c', server: '', members: [], nodes: [], processes: [], findings: [], verdict: 'healthy', ...change },
    0,
  );

it('counts the routes of a node by their path', () => {
  const node = { name: 'n1', ready: true, address: '', podCidr: '', pods: 7, routes: { direct: 1, vxlan: 2, off: 0 } };
  expect(render({ nodes: [node] })).toMatch(/^n1 +Ready +7 +1 direct, 2 vxlan$/m);
});

it('prints no table for nodes that could not be listed', () => {
  expect(render({})).toContain('NODE');
  expect(render({ nodesProblem: 'no answer' })).not.toContain('NODE');
});

it('ends with the findings and the verdict', () => {
  const findings = [{ level: 'warning', topic: 'disk', message: 'Full.' }] as const;
  expect(render({ findings, verdict: 'at-risk' })).toMatch(
    /\n\nWarning: Full.\nVerdict: the cluster works, but needs attention.\n$/,
  );
});

it('does not call a cluster healthy whose objects were not checked', () => {
  expect(render({ objectsProblem: 'too many' })).toMatch(
    /Not checked: the objects \(too many\).*not all objects were checked/s,
  );
});

it.each([true, false])('leaves a node to the findings unless it is ready: %s', (ready) => {
  const cause = {
    object: { apiVersion: 'v1', kind: 'Node', name: 'n1' },
    state: 'failing',
    reason: '',
    message: '',
  } as const;
  const problems = [{ key: '', cause, affected: [cause] }];
  const objects = {
    apiVersion: 'trireme.dev/v1alpha1',
    kind: 'ProblemReport',
    problems,
    examined: {},
    unread: [],
  } as const;
  expect(
    render({ objects, nodes: [{ name: 'n1', ready, address: '', podCidr: '' }] }).includes('Problem: node/n1'),
  ).toBe(ready);
});
