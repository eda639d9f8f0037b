import { expect, it } from 'vitest';
import { replacedChoices } from './replaced-choices.ts';

const pod = (container: object, image = 'a') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web' },
  spec: { containers: [{ name: 'app', image, ...container }] },
});
const port = (containerPort: number, name?: string) => ({ ports: [{ name, containerPort }] });
const probe = (handler: string, number: number) => ({ livenessProbe: { [handler]: { port: number } } });
const variable = (source: object) => ({ env: [{ name: 'A', ...source }] });

it.each<[object, object, string?]>([
  [port(80, 'http'), port(81, 'http'), 'ports'],
  [port(80), port(81)],
  [probe('httpGet', 80), probe('tcpSocket', 80), 'livenessProbe'],
  [probe('httpGet', 80), probe('httpGet', 81)],
  [probe('httpGet', 80), {}],
  [variable({ value: 'a' }), variable({ valueFrom: { secretKeyRef: { name: 'a' } } }), 'env[A]'],
  [variable({ value: 'a' }), variable({ value: 'b' })],
])('knows the repairs that break an apply on the client: %j to %j', (before, after, place = '') => {
  expect(replacedChoices(pod(before), pod(after, 'b'))).toEqual({
    paths: place ? [`spec.containers[app].${place}`] : [],
    manifest: pod(place ? after : before),
  });
});
