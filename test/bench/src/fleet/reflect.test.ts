import { gzipSync } from 'node:zlib';
import type { JsonObject } from '@trireme/base';
import { builtinTypes, encodeProtobuf, encodeWatchFrame } from '@trireme/schema';
import { expect, it } from 'vitest';
import { reflect } from './reflect.ts';

const encode = (kind: string, object: JsonObject) =>
  encodeProtobuf(builtinTypes, { apiVersion: 'v1', kind, ...object });
const pod = (name: string, resourceVersion: string, more = {}) => ({
  metadata: { name, resourceVersion, annotations: { long: 'x'.repeat(3000) }, ...more },
  spec: { nodeName: 'node-0' },
});
const list = (resourceVersion: string) =>
  encode('PodList', { metadata: { resourceVersion }, items: [pod('a', '1'), pod('b', '2')] });
const event = (type: string, object: JsonObject) => encodeWatchFrame(type, encode('Pod', object));
const deleting = { deletionTimestamp: '2026-01-01T00:00:00Z' };

it.each([1, 7, 500, 100_000])('resumes and lists again as client-go does, with parts of %i bytes', async (size) => {
  const answers: [status: number, ...body: Uint8Array[]][] = [
    [200, list('5')],
    [200, event('ADDED', pod('c', '6')), event('MODIFIED', pod('a', '7', deleting)), event('BOOKMARK', pod('', '9'))],
    [0],
    [200, event('DELETED', pod('b', '10')), encodeWatchFrame('ERROR', encode('Status', { metadata: {}, code: 410 }))],
    [410],
    [200, gzipSync(list('20'))],
    [0],
  ];
  const seen: string[] = [];
  const counts = { openWatches: 0, lists: 0, events: 0 };
  await reflect(
    {
      ...{ path: '?', counts },
      client: {
        get isClosed() {
          return answers.length === 0;
        },
        async send({ path, onOpen, onPart }) {
          seen.push(`${onOpen ? 'watch' : 'list'} ${new URLSearchParams(path).get('resourceVersion')}`);
          const [status, ...parts] = answers.shift() ?? [0];
          const body = Buffer.concat(parts);
          if (status === 200) onOpen?.();
          for (let at = 0; at < body.length; at += size) onPart?.(body.subarray(at, at + size));
          return { status, body };
        },
      },
      listener: {
        onList: (items) => seen.push(items.map(({ name }) => name).join()),
        onEvent: (type, { name, isDeleting }) => seen.push(`${type} ${name}${isDeleting ? ' deleting' : ''}`),
      },
    },
    async () => void seen.push('pause'),
  );
  expect(seen).toEqual([
    ...['list 0', 'a,b', 'watch 5', 'ADDED c', 'MODIFIED a deleting', 'watch 9', 'pause', 'watch 9', 'DELETED b'],
    ...['pause', 'list 10', 'list ', 'a,b', 'watch 20', 'pause', 'pause'],
  ]);
  expect(counts).toEqual({ openWatches: 0, lists: 2, events: 3 });
});
