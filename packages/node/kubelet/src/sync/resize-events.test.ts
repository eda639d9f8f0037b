import type { Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { makeContainer, makeInput, makePod, observation, observedContainer } from '../testing/pod-fixture.ts';
import type { PodMemory } from './memory.ts';
import { resizeEvents, resizeMessage } from './resize-events.ts';

const sized = (cpu: string) => ({ resources: { requests: { cpu } } });
const pod = (cpu: string): Pod => makePod({ containers: [makeContainer('app', sized(cpu))] }, { generation: 2 });
const running = observation([observedContainer('app', sized('1'))]);
const deferred = { reason: 'Deferred', message: 'too little cpu', wanted: pod('2') };
const at = (phase: string, generation = 2): Partial<PodMemory> => ({ resize: { phase, generation } });

it.each([
  ['no resize', '1', {}, undefined, []],
  ['a new resize', '2', {}, undefined, ['ResizeStarted']],
  ['a resize that has started', '2', at('Started'), undefined, []],
  ['another resize before the first is complete', '2', at('Started', 1), undefined, ['ResizeStarted']],
  ['a resize that must wait', '1', {}, deferred, ['ResizeDeferred']],
  ['a resize that still waits', '1', at('Deferred'), deferred, []],
  ['the end of the wait', '2', at('Deferred'), undefined, ['ResizeStarted']],
  ['the end of a resize', '1', at('Started'), undefined, ['ResizeCompleted']],
  ['a resize that restarts its container', '1', { ...at('Started'), replaced: ['app-0'] }, undefined, []],
  ['a waiting resize that was taken back', '1', at('Deferred'), undefined, []],
] as const)('tells about %s', (_, cpu, memory, pendingResize, reasons) => {
  const input = makeInput(pod(cpu), running, memory, { pendingResize });
  const { actions } = resizeEvents(input, input.memory);
  expect(actions.map((action) => action.type === 'event' && action.reason)).toEqual(reasons);
});

it('waits for a sidecar that restarts for its resize', () => {
  const withSidecar = makePod(
    { initContainers: [makeContainer('side', { restartPolicy: 'Always' })] },
    { generation: 2 },
  );
  const input = makeInput(withSidecar, observation([observedContainer('side')]), {
    ...at('Started'),
    replaced: ['side-0'],
  });
  expect(resizeEvents(input, input.memory).actions).toEqual([]);
});

it('describes the resources as upstream does', () => {
  expect(resizeMessage('Pod resize Deferred', pod('2'), 'too little cpu')).toBe(
    'Pod resize Deferred: {"containers":[{"name":"app","resources":{"requests":{"cpu":"2"}}}],"generation":2,"error":"too little cpu"}',
  );
});
