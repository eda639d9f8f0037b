import { expect, it } from 'vitest';
import { dig } from '../test/dig.ts';
import { createDnsIndex } from './create-dns-index.ts';
import { parseCustomDns, rewriteOf } from './custom-dns.ts';

it.each<[Record<string, string>, string]>([
  [{ Corefile: '' }, 'unknown key "Corefile"'],
  [{ hosts: '\n10.0.0.1' }, 'hosts, line 2: write an IP address'],
  [{ hosts: '10.0.0.1 *.lan' }, 'put wildcards into rewrites'],
  [{ zones: 'corp' }, 'write a zone and then'],
  [{ zones: 'corp ns.corp' }, '"ns.corp" is not a server'],
  [{ zones: 'corp 10.0.0.1:65536' }, 'is not a server'],
  [{ zones: 'corp fd00::1\nCorp. [fd00::2]:54' }, 'line 2: "corp." is listed twice'],
  [{ rewrites: 'a *.b' }, 'only if the name does'],
  [{ rewrites: 'a..b c' }, '"a..b" is not a DNS name'],
  [{ rewrites: 'a b\nb a' }, 'leads into a loop'],
  [{ rewrites: '*.a *.b.a' }, 'leads into a loop'],
  [{ rewrites: 'a b', hosts: '10.0.0.1 a' }, 'also in hosts'],
])('reports %j', (data, problem) => {
  expect(parseCustomDns(data).problems[0]).toContain(problem);
});

it.each([
  ['x.a', 'front.a'],
  ['front.a', undefined],
  ['a', undefined],
  ['x.y.b.a', 'x.y.c'],
  ['one.b.a', 'two'],
  ['host.a', undefined],
])('rewrites %s to %s', (name, target) => {
  const { custom, problems } = parseCustomDns({
    hosts: '10.0.0.1 host.a',
    rewrites: '*.a front.a\r\n*.b.a *.c\none.b.a two',
  });
  expect([problems, rewriteOf(name, custom)]).toEqual([[], target]);
});

it('gives names of the cluster only to a zone within its domain', () => {
  const { custom } = parseCustomDns({ zones: '. 10.0.0.1\nlocal 10.0.0.1\nfar.svc.cluster.local 10.0.0.2' });
  const ask = (name: string) => dig(createDnsIndex().view, name, 'A', { custom, forwards: true })[0];
  expect([ask('a.near.svc.cluster.local'), ask('a.far.svc.cluster.local')]).toEqual(['NXDOMAIN aa', 'forward']);
});
