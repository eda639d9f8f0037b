import type { PodListener } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { expect, it } from 'vitest';
import { explain } from '../explain.ts';
import { firstCauses } from '../finding.ts';
import { selectFrom } from '../select-objects.ts';

const metadata = (name: string, labels: Record<string, string> = { app: 'web' }) => ({
  name,
  namespace: 'shop',
  labels,
});
const pod = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: metadata(name),
  spec: { containers: [{ name: 'app' }] },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
});
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: metadata('web'),
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8080 }] },
};
const at = (address: string, port: number, protocol: 'TCP' | 'UDP' = 'TCP'): PodListener[] => [
  { protocol, address, port },
];

it.each<[string, ...(readonly PodListener[] | undefined)[]]>([
  ['Ready', at('::', 8080)],
  ['Ready', undefined],
  ['NotListening', at('0.0.0.0', 80)],
  ['NotListening', at('0.0.0.0', 8080, 'UDP')],
  ['ListensOnLoopback', at('127.0.0.1', 8080)],
  ['SelectorTooWide', at('0.0.0.0', 8080), []],
])('finds %s behind a Service whose pods listen at %j', (reason, ...listeners) => {
  const endpoints = listeners.map((_, index) => ({ addresses: [`10.0.0.${index}`], targetRef: { name: `${index}` } }));
  const labels = { 'kubernetes.io/service-name': 'web' };
  const slice = {
    apiVersion: '',
    kind: 'EndpointSlice',
    metadata: metadata('web', labels),
    ports: [{ port: 8080 }],
    endpoints,
  };
  const objects: readonly ApiObject[] = [slice, ...listeners.map((_, index) => pod(`${index}`))];
  const reading = explain(service, { nowMs: 0 });
  let step = reading.next();
  while (!step.done) {
    const read = step.value;
    const found =
      read.type === 'list' ? selectFrom(objects.filter(({ kind }) => kind === read.ref.kind))(read) : undefined;
    step = reading.next(read.type === 'listeners' ? listeners[Number(read.name)] : found);
  }
  expect(firstCauses(step.value).map((cause) => cause.reason)).toEqual([reason]);
});
