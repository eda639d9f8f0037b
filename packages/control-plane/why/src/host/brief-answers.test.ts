import type { Pod } from '@trireme/schema/types/core/v1';
import { expect, it, vi } from 'vitest';
import { joinNodes } from './answers.ts';
import { createBriefAnswers } from './brief-answers.ts';
import type { ClusterReader } from './cluster-reader.ts';

function pod(name: string, ready: boolean): Pod {
  const state = ready ? { running: {} } : { terminated: { exitCode: 1 } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'shop' },
    spec: { nodeName: 'a', containers: [{ name: 'app' }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: [{ name: 'app', image: '', imageID: '', ready, restartCount: 0, state }],
    },
  };
}

it('bounds the requests to nodes, still reads the logs of troubled pods, and says what it left out', async () => {
  const log = vi.fn(async () => 'last words');
  const none = async () => [];
  const reader = { log, list: none, listeners: none, resources: none, get: async () => undefined };
  const examine = createBriefAnswers(reader as unknown as ClusterReader, 0);
  for (let at = 0; at < 150; at++) await examine(pod(`working-${at}`, true));
  expect(log).toHaveBeenCalledTimes(100);
  expect((await examine(pod('working', true))).unchecked.join()).toContain('only 100');
  for (let at = 0; at < 100; at++)
    expect(JSON.stringify(await examine(pod(`crashed-${at}`, false)))).toContain('last words');
  expect(await examine(pod('crashed', false))).toEqual({ unread: [expect.stringContaining('further')], unchecked: [] });
});

it('joins the nodes that have the same gap', () => {
  expect(joinNodes(['logs (a: down)', 'logs (b: down)', 'logs (c: old)', 'ports (forbidden)'])).toEqual([
    'logs (a, b: down)',
    'logs (c: old)',
    'ports (forbidden)',
  ]);
});
