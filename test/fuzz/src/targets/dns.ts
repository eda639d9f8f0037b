import { deepStrictEqual, ok } from 'node:assert';
import { answer, parseCustomDns } from '@trireme/dns';
import {
  decodeAnswers,
  encodeAnswer,
  encodeQuestion,
  endOfQuestion,
  headerBytes,
} from '../../../../packages/network/dns/src/codec.ts';
import { createForwardCache } from '../../../../packages/network/dns/src/create-forward-cache.ts';
import { query, textOf } from '../../../../packages/network/dns/test/dig.ts';
import { createZone } from '../../../../packages/network/dns/test/zone.ts';
import type { FuzzTarget } from '../target.ts';

const { view } = createZone();
const { custom } = parseCustomDns({
  hosts: '10.0.0.1 nas.home\nfd00::1 nas.home',
  zones: 'corp 10.0.0.53',
  rewrites: '*.shop *.default.svc.cluster.local\n*.out *.with.a.longer.name.example.com\nold.home nas.home',
});
const away = query('away.default.svc.cluster.local', 'A');

/** A reply fits its limit, can be read, and repeats the id and the question. */
function checkReply(message: Uint8Array, reply: Uint8Array, limitBytes: number): void {
  ok(reply.length <= limitBytes, 'the reply is too long');
  ok(reply[0] === message[0] && reply[1] === message[1], 'the reply has another id');
  const question = (bytes: Uint8Array): Buffer => Buffer.from(bytes.subarray(headerBytes, endOfQuestion(bytes)));
  if (reply[5] === 1) deepStrictEqual(question(reply), question(message));
  textOf(reply);
}

function checkQuery(message: Buffer, transport: 'udp' | 'tcp'): boolean {
  const reaction = answer(message, transport, view, { custom, forwards: transport === 'udp' });
  if (reaction.do === 'ignore') return false;
  if (reaction.do === 'reply')
    checkReply(message, reaction.message, transport === 'tcp' ? 65_535 : reaction.query.edns ? 1_232 : 512);
  if (reaction.do === 'forward') createForwardCache().get(message, reaction.limitBytes, 0);
  if (reaction.do === 'follow') {
    textOf(encodeQuestion(1, reaction.name, reaction.query.type));
    checkReply(message, encodeAnswer(reaction.query, reaction.answer, reaction.limitBytes), reaction.limitBytes);
  }
  return reaction.query.name !== '';
}

/** The answer of another server enters the cache, and its records are added to those of an alias. */
function checkForeignAnswer(message: Buffer): boolean {
  const asked = Buffer.concat([
    away.subarray(0, headerBytes),
    message.subarray(headerBytes, endOfQuestion(message) ?? 0),
  ]);
  const cache = createForwardCache();
  cache.set(asked, message, 0);
  const cached = cache.get(asked, 1_232, 500);
  const withoutTtls = (bytes: Uint8Array): unknown => decodeAnswers(bytes).map(({ ttl: _, ...record }) => record);
  if (cached) deepStrictEqual(withoutTtls(cached), withoutTtls(message));
  const alias = answer(away, 'udp', view, { forwards: true });
  ok(alias.do === 'follow');
  const answers = [...alias.answer.answers, ...decodeAnswers(message)];
  checkReply(away, encodeAnswer(alias.query, { ...alias.answer, answers }, 512), 512);
  return cached !== undefined;
}

const queries = (): readonly Uint8Array[] => [
  ...['web', 'db', 'alias', 'away', 'loop', 'none'].map((name) => query(`${name}.default.svc.cluster.local`, 'A')),
  query('_pg._tcp.db.default.svc.cluster.local', 'SRV', 7, 1_232),
  query('dual.default.svc.cluster.local', 'AAAA'),
  query('10-244-0-5.default.pod.cluster.local', 'A'),
  query('20.0.96.10.in-addr.arpa', 'PTR'),
  query(`1.2.${'0.'.repeat(28)}d.f.ip6.arpa`, 'PTR'),
  query('dns-version.cluster.local', 'TXT'),
  query('cluster.local', 'SOA'),
  ...['web.shop', 'a.out', 'old.home', 'a.corp'].map((name) => query(name, 'A')),
];

/** An input is one message, read as a client's query and as the answer of another server. */
export const target: FuzzTarget = {
  words: ['\x03svc', '\x03pod', '\x04_tcp', '\x01*', '\x01.', '\x09__proto__', `\x3f${'a'.repeat(63)}`],
  seeds: () => [
    ...queries(),
    ...[
      ['alias.default.svc', 'A'],
      ['dual.default.svc', 'AAAA'],
      ['none.default.svc', 'A'],
      ['_pg._tcp.db.default.svc', 'SRV'],
    ].flatMap(([name, type = '']) => {
      const reaction = answer(query(`${name}.cluster.local`, type, 7, 1_232), 'udp', view);
      return reaction.do === 'reply' ? [reaction.message] : [];
    }),
  ],
  check: (input) => [checkQuery(input, 'udp'), checkQuery(input, 'tcp'), checkForeignAnswer(input)].includes(true),
};
