import { expect, it } from 'vitest';
import { chooseDestination } from './choose-destination.ts';
import { compileRule } from './compile-rule.ts';
import { mergeRoutings } from './merge-routings.ts';
import { redirectLocation } from './redirect-location.ts';
import type { HostPattern, HttpFilter, HttpListener } from './routing.ts';

type Redirect = Extract<HttpFilter, { type: 'redirect' }>;
const request = { scheme: 'http', host: 'a.example', port: 8080, path: '/old/x', query: 'q=1' } as const;
const rule = compileRule({ source: 'test', match: { path: { type: 'prefix', path: '/old' } }, destinations: [] });

it.each<[Partial<Redirect>, string]>([
  [{}, 'http://a.example:8080/old/x?q=1'],
  [{ scheme: 'https' }, 'https://a.example/old/x?q=1'],
  [{ scheme: 'http' }, 'http://a.example/old/x?q=1'],
  [{ host: 'b.example', port: 81 }, 'http://b.example:81/old/x?q=1'],
  [{ port: 80, path: { type: 'prefix', path: '/new' } }, 'http://a.example/new/x?q=1'],
])('a redirect with %o leads to %s', (redirect, location) => {
  expect(redirectLocation({ type: 'redirect', status: 302, ...redirect }, request, rule)).toBe(location);
});

it('chooses destinations by weight, and none without weight', () => {
  const to = (weight: number, status: 404 | 500 | 503) => ({ weight, status });
  const destinations = [to(1, 404), to(0, 500), to(3, 503)];
  const chosen = [0, 0.24, 0.25, 0.99].map((random) => chooseDestination(destinations, random));
  expect(chosen).toMatchObject([404, 404, 503, 503].map((status) => ({ status })));
  expect(chooseDestination([to(0, 500)], 0)).toBeUndefined();
  expect(chooseDestination([], 0)).toBeUndefined();
});

it('merges listeners of the same port, unless only one of them uses TLS', () => {
  const host = (name: string): HostPattern => ({ type: 'exact', name });
  const listener = (port: number, name: string, usesTls: boolean): HttpListener => ({
    port,
    hosts: [{ host: host(name), rules: [] }],
    ...(usesTls && { certificates: [{ host: host(name), pair: undefined }] }),
  });
  const first = { listeners: [listener(80, 'a', false), listener(443, 'a', true)] };
  const second = { listeners: [listener(80, 'b', true), listener(443, 'b', true), listener(8080, 'b', false)] };
  const names = mergeRoutings([first, second]).listeners.map(({ port, hosts, certificates }) => [
    port,
    hosts.map((each) => each.host.type === 'exact' && each.host.name).join(),
    certificates?.length,
  ]);
  expect(names).toEqual([
    [80, 'a', undefined],
    [443, 'a,b', 2],
    [8080, 'b', undefined],
  ]);
});

it('leaves a certificate and a TLS stream of a Gateway in effect beside the Ingress of a challenge', () => {
  const [any, host] = [{ type: 'any' }, { type: 'exact', name: 'a' }] as const;
  const path = { type: 'exact', path: '/.well-known/acme-challenge/token' } as const;
  const hosts = [{ host, rules: [{ ...rule.rule, match: { path } }] }];
  const real = { host: any, pair: { certificate: 'c', key: 'k' } };
  const listeners: readonly HttpListener[] = [
    { port: 443, hosts, certificates: [{ host: any, pair: undefined }] },
    { port: 443, hosts: [], certificates: [real], tlsStreams: [{ host, endsTls: false, destinations: [] }] },
  ];
  expect(mergeRoutings([{ listeners }]).listeners).toMatchObject([{ hosts: [], certificates: [real, {}] }]);
});
