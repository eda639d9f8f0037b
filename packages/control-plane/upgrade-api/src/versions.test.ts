import { expect, it } from 'vitest';
import { isForeignNode, isOlder, kubeletVersionOf, versionOfKubelet } from './versions.ts';

it.each([
  [undefined, '0.3.0', true],
  ['0.3.0+abc', '0.3.0', false],
  ['0.3.9+abc', '0.3.10', true],
  ['0.10.0+abc', '0.9.5', false],
  ['0.9.0+abc', '1.0.0', true],
  ['0.4.0-rc.1+abc', '0.4.0', false],
  ['0.4.0-rc.1+abc', '0.4.1', true],
])('%s is older than %s: %s', (version, than, expected) => {
  expect(isOlder(version, than)).toBe(expected);
});

it.each(['0.3.0+1a2b3c4d.99ffee', '0.4.0-rc.1+1a2b3c4d', '1.0.0-beta-2+sources'])(
  'finds the version %s in that of its kubelet',
  (version) => {
    expect(versionOfKubelet(kubeletVersionOf('v1.36.0', version))).toBe(version);
  },
);

it.each([
  ['v1.36.0+trireme-0.4.0-rc.1-abc', {}, false],
  ['v1.36.0', {}, false],
  ['v1.37.3', {}, true],
  ['v1.36.0+k3s1', {}, true],
  ['fake', {}, true],
  ['', {}, true],
  ['', { 'trireme.dev/node-key': 'key' }, false],
])('a node with the kubelet "%s" and the annotations %j is foreign: %s', (kubeletVersion, annotations, expected) => {
  expect(isForeignNode({ metadata: { annotations }, status: { nodeInfo: { kubeletVersion } } })).toBe(expected);
});
