import { expect, it } from 'vitest';
import { makeContainer } from '../../testing/pod-fixture.ts';
import { httpProbeOf } from './probe-target.ts';

it.each([
  ['', '/'],
  ['health?a=b#c', '/health?a=b'],
  ['?a=%', '/?a=%'],
  ['//status', '/'],
  ['//192.0.2.1:8080/astray', '/astray'],
  ['https://192.0.2.1/a', '/a'],
  ['///a', '///a'],
  ['/a/../b//%2f', '/a/../b//%2f'],
  ['/\\192.0.2.1/caf\xe9 a', '/%5C192.0.2.1/caf%C3%A9%20a'],
  ['/100%?a', '/100%25%3Fa'],
  ['/a\r\nb?c', '/a%0D%0Ab%3Fc'],
])('asks the pod for %j as upstream does', (path, target) => {
  expect(httpProbeOf({ port: 80, path }, makeContainer('app'), '10.244.0.5', 1000)).toMatchObject({
    host: '10.244.0.5',
    path: target,
  });
});
