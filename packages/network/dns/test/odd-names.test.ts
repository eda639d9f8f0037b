import * as packet from 'dns-packet';
import { expect, it } from 'vitest';
import { decodeAnswers } from '../src/codec.ts';
import { createDnsIndex } from '../src/index.ts';
import { dig, query } from './dig.ts';
import { service } from './zone.ts';

const index = createDnsIndex();
index.setService(service('long', { type: 'ExternalName', externalName: `${'a'.repeat(70)}.com` }));

it('answers SERVFAIL for an alias with a label of 70 bytes', () => {
  expect(dig(index.view, 'long.default.svc.cluster.local', 'A')).toEqual(['SERVFAIL']);
});

it('drops a record of another server whose name grows when it is decoded', () => {
  const record = packet.answer.encode({ name: 'a', type: 'CNAME', ttl: 5, data: 'x'.repeat(60) });
  const message = Buffer.concat([query('a', 'A'), record]);
  message[7] = 1;
  expect(decodeAnswers(message)).toHaveLength(1);
  expect(decodeAnswers(message.map((byte) => (byte === 0x78 ? 0xff : byte)))).toEqual([]);
});
