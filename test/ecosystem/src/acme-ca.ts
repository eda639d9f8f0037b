import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { debianPackages } from './sources/debian.ts';

const home = '/var/lib/ca';
const updateKey = btoa('the key for updates of the zone.');
/** The CA of the certificates that Pebble issues. */
export const issuedRoot = `${home}/root.crt`;
export const httpFlags = [
  '--acme-email=ann@shop.test',
  '--acme-directory=https://127.0.0.1:14000/dir',
  `--acme-ca-file=${home}/tls.crt`,
];
export const dnsFlags = [
  ...httpFlags,
  '--acme-dns-provider=rfc2136',
  `--acme-credentials-file=${home}/dns.env`,
  '--acme-dns-resolvers=127.0.0.1',
];

const pebble = {
  listenAddress: '127.0.0.1:14000',
  managementListenAddress: '127.0.0.1:15000',
  certificate: `${home}/tls.crt`,
  privateKey: `${home}/tls.key`,
  httpPort: 80,
  tlsPort: 443,
  // In seconds, so that the check sees a renewal.
  certificateValidityPeriod: 90,
};
const knot = `server:
  listen: 127.0.0.1@53
  rundir: ${home}
database:
  storage: ${home}
key:
  - id: lego
    algorithm: hmac-sha256
    secret: ${updateKey}
acl:
  - id: lego
    key: lego
    action: update
zone:
  - domain: test
    file: ${home}/zone
    acl: lego
`;
const credentials = `RFC2136_NAMESERVER=127.0.0.1:53
RFC2136_TSIG_KEY=lego
RFC2136_TSIG_ALGORITHM=hmac-sha256.
RFC2136_TSIG_SECRET=${updateKey}
`;

/**
 * Starts Pebble and the DNS server Knot on the loopback of a machine, whose network has no way out. The names below shop.test get
 * `address`. Knot becomes the machine's resolver, because lego asks public ones if there is none.
 */
export async function startAcmeCa(machine: Machine, address: string): Promise<void> {
  const root = await debianPackages({ suite: 'bookworm', packages: ['pebble', 'knot'], dependencies: true });
  const zone = `@ 1 SOA ns ann 1 60 60 60 1\n@ 1 NS ns\nns 1 A 127.0.0.1\n*.shop 1 A ${address}\n`;
  mkdirSync(machine.path(home));
  const files = { 'pebble.json': JSON.stringify({ pebble }), 'knot.conf': knot, zone, 'dns.env': credentials };
  for (const [name, text] of Object.entries(files)) writeFileSync(machine.path(join(home, name)), text);
  await machine.type(['sh', '-c', 'rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 >/etc/resolv.conf']);
  await machine.type(
    `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 -out ${pebble.certificate} -keyout ${pebble.privateKey}`,
  );
  const withOwnLibraries = 'cd "$0"/usr/lib/*-linux-gnu && exec ./ld-linux*.so.? --library-path "$PWD" "$@"';
  machine.start(['sh', '-c', withOwnLibraries, root, join(root, 'usr/sbin/knotd'), '-c', `${home}/knot.conf`]);
  // Each order must pass a challenge.
  const env = ['env', 'PEBBLE_VA_NOSLEEP=1', 'PEBBLE_WFE_NONCEREJECT=0', 'PEBBLE_AUTHZREUSE=0'];
  machine.start([...env, join(root, 'usr/bin/pebble'), `-config=${home}/pebble.json`, '-dnsserver=127.0.0.1:53']);
  await eventually('Knot answers', () => machine.type('getent hosts ns.test'));
  await eventually('Pebble answers', () =>
    machine.type(
      `curl -fsS --noproxy * --cacert ${pebble.certificate} -o ${issuedRoot} https://${pebble.managementListenAddress}/roots/0`,
    ),
  );
}
