import { utf8 } from '@trireme/base';
import { expect, it } from 'vitest';
import { nodeOfPod } from './node-of-pod.ts';
import { StoredObject } from './stored-object.ts';

it('reads the node of the spec, wherever else a pod has such a field or text', () => {
  const decoys = [
    {},
    { a: { nodeName: 'other' }, status: {} },
    { a: 'ü' },
    { nodeName: 'other' },
    { nodeName: 'other', status: '{' },
    { a: '"nodeName":"other"},"status":{' },
  ];
  for (const labels of decoys)
    for (const nodeSelector of decoys)
      for (const nodeName of [undefined, 'n1'])
        for (const spec of [
          { nodeName, nodeSelector },
          { nodeSelector, nodeName },
        ]) {
          const raw = utf8(
            JSON.stringify({ kind: 'Pod', apiVersion: 'v1', metadata: { labels }, spec, status: labels }),
          );
          const stored = new StoredObject('/registry/pods/a/b', 1, raw);
          expect(nodeOfPod(stored)).toBe(nodeName ?? '');
          expect(stored.object).toHaveProperty('spec', JSON.parse(JSON.stringify(spec)));
        }
});
