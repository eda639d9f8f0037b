import { expect, it } from 'vitest';
import { generatedMark, hostsFiles, loopbackAddresses, pullLogins, pullOrder, readRegistries } from './index.ts';

const read = (text: string) => readRegistries(text).registries;

it.each([
  ['', 'docker.io', 'https://registry-1.docker.io/v2'],
  [
    'mirrors: {docker.io: {endpoint: [a.test, "http://b:5000/"]}}',
    'docker.io',
    'https://a.test/v2 http://b:5000/v2 https://registry-1.docker.io/v2',
  ],
  ['mirrors: {index.docker.io: {endpoint: a.test, fallback: false}}', 'docker.io', 'https://a.test/v2'],
  ['mirrors: {"a.test:5000": {endpoint: ["http://a.test:5000"]}}', 'a.test:5000', 'http://a.test:5000/v2'],
  ['mirrors: {"localhost:5000": }', 'localhost:5000', 'http://localhost:5000/v2'],
  ['configs: {"localhost:5000": {tls: {ca_file: ca}}}', 'localhost:5000', 'https://localhost:5000/v2'],
  ['mirrors: {"*": {endpoint: [a.test/v2/all]}}', 'b.test', 'https://a.test/v2/all https://b.test/v2'],
  ['{mirrors: {"*": {endpoint: [a.test]}}, configs: {"https://b.test": }}', 'b.test', 'https://b.test/v2'],
  [
    'mirrors: {b.test: {endpoint: [a.test], rewrite: {"^(.*)$": "x/y/$1"}}}',
    'b.test',
    'https://a.test/v2/x/y https://b.test/v2',
  ],
  ['mirrors: {b.test: {endpoint: [a.test], rewrite: {"^x/(.*)": "y/$1"}}}', 'b.test', 'https://b.test/v2'],
  [
    'mirrors: {docker.io: , "https://index.docker.io/v2/": {endpoint: [a.test], fallback: false}}',
    'docker.io',
    'https://a.test/v2',
  ],
])('with %s, images of %s come from %s', (text, registry, order) => {
  const urls = pullOrder(read(text), registry).map(({ scheme, host, path }) => `${scheme}://${host}${path}`);
  expect(urls.join(' ')).toBe(order);
});

it.each([
  ['configs: {docker.io: , registry-1.docker.io: }', 'is a second entry for docker.io'],
  ['configs: {"*.a.test": , a.test: }', 'configs."*.a.test" has no effect'],
  ['configs: {a.test/team: }', 'configs."a.test/team" has no effect'],
  ['auths: {}', 'auths is unknown and has no effect. Known here: mirrors, configs'],
  ['mirrors: {a.test: {endpoints: [b.test]}}', 'mirrors."a.test".endpoints is unknown'],
  ['configs: {a.test: {tls: {ca: x}}}', 'configs."a.test".tls.ca is unknown'],
  ['configs: {"*": {auth: {username: a, password: b}}}', 'any registry would get the password'],
  ['configs: {a.test: {auth: {username: a, password: b, auth: YTpi}}}', 'auth.auth has no effect beside username'],
  ['mirrors: {a.test: {rewrite: {"^x/(.*)": "y/$1"}}}', 'mirrors."a.test" has no effect, because its rewrite'],
  ['mirrors: {}\nmirrors: {}', 'mirrors is given twice'],
])('warns of %s', (text, warning) => {
  expect(readRegistries(text).warnings).toEqual([expect.stringContaining(warning)]);
});

it.each([
  ['- a', 'the file must be a map'],
  ['mirrors: {"../etc": }', '"../etc" is not a host'],
  ['mirrors: {"a.test:70000": }', 'is not a host'],
  ['mirrors: {"*.a.test": {endpoint: [b.test], fallback: false}}', 'is not a host'],
  ['mirrors: {a.test: {endpoint: ["ftp://b.test"]}}', '"ftp://b.test" is not an address'],
  [
    'mirrors: {a.test: {endpoint: ["https://me:secret@b.test"]}}',
    /must not have a user or a password: put them into configs$/,
  ],
  ['mirrors: {a.test: {fallback: false}}', 'no endpoint that can be used'],
  ['configs: {a.test: {auth: {username: a, password: 0123}}}', 'auth.password must be a text: put it in quotes'],
  ['configs: {a.test: {auth: {username: a}}}', 'needs both username and password'],
  ['configs: {a.test: {auth: {auth: YQ==}}}', 'must be USER:PASSWORD in base64'],
  ['configs: {a.test: {tls: {cert_file: a}}}', 'needs both cert_file and key_file'],
])('refuses %s', (text, message) => {
  expect(() => readRegistries(text)).toThrow(message);
});

const full = read(`
mirrors:
  docker.io: {endpoint: ["https://a.test/v2/hub", "localhost:5000"]}
  "*": {endpoint: [c.test]}
configs:
  a.test: {auth: {auth: bWU6YTpi}, tls: {ca_file: ca, cert_file: cert, key_file: key}}
  registry-1.docker.io: {auth: {identity_token: t}}
  c.test: {auth: {token: 'x"y'}}
  "*": {tls: {insecure_skip_verify: true}}
`);

it('binds each password to its server', () => {
  expect(pullLogins(full, 'nginx')).toEqual([
    { username: 'me', password: 'a:b', serverAddress: 'https://a.test' },
    { username: '', password: '', identityToken: 't', serverAddress: 'https://registry-1.docker.io' },
  ]);
  expect(pullLogins(full, 'other.test/nginx')).toEqual([]);
});

it('names the servers on loopback', () => {
  expect(loopbackAddresses(full)).toEqual([{ host: 'localhost', port: 5000 }]);
  expect(loopbackAddresses(read('mirrors: {"[::1]": , localhost.test: }'))).toEqual([{ host: '::1', port: 80 }]);
});

it("writes containerd's files", () => {
  const files = hostsFiles(full, (file) => `/node/${file}`);
  expect([...files.keys()]).toEqual(['docker.io', '_default', 'a.test', 'c.test']);
  expect(files.get('docker.io')).toBe(`${generatedMark}
server = "https://registry-1.docker.io/v2"
capabilities = ["pull","resolve"]

[host]

[host."https://a.test/v2/hub"]
capabilities = ["pull","resolve"]
override_path = true
ca = "/node/ca"
client = [["/node/cert","/node/key"]]

[host."http://localhost:5000/v2"]
capabilities = ["pull","resolve"]
`);
  expect(files.get('_default')).toBe(`${generatedMark}
capabilities = ["pull","resolve"]
skip_verify = true

[host]

[host."https://c.test/v2"]
capabilities = ["pull","resolve"]
header.Authorization = "Bearer x\\"y"
`);
});

it('quotes no token that a missing space has made a part of its key', () => {
  expect(readRegistries('configs: {a.test: {auth: {token:hunter22}}}').warnings.join()).toContain(
    'token:*** is unknown',
  );
});
