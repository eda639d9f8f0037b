import { createMetrics } from '@trireme/base/metrics';
import { expect, it } from 'vitest';
import { joinMetrics } from './with-neighbour-metrics.ts';

function metricsOf(client: string): string {
  const metrics = createMetrics();
  metrics.counter('asked_total', 'Requests.', ['client']).of(client).add(1);
  metrics.gauge(`${client}_up`, 'Always 1.').of().set(1);
  return metrics.text();
}

it('puts the series of a name under one heading', () => {
  expect(joinMetrics([metricsOf('kubelet'), '', metricsOf('proxy')]).split('\n')).toEqual([
    '# HELP asked_total Requests.',
    '# TYPE asked_total counter',
    'asked_total{client="kubelet"} 1',
    'asked_total{client="proxy"} 1',
    '# HELP kubelet_up Always 1.',
    '# TYPE kubelet_up gauge',
    'kubelet_up 1',
    '# HELP proxy_up Always 1.',
    '# TYPE proxy_up gauge',
    'proxy_up 1',
    '',
  ]);
});
