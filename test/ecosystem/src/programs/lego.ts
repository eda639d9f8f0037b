import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { bundledProgram, eventually } from '@trireme/programs';
import { dnsFlags, httpFlags, issuedRoot, startAcmeCa } from '../acme-ca.ts';
import { startMachines } from '../machine-cluster.ts';
import { debianPackages } from '../sources/debian.ts';
import { needPrograms, type Program, type Trial } from '../trial.ts';
import { gatewayOf, ingressOf, webServer } from '../web-server.ts';

const builds = [
  {
    name: 'lego',
    version: '4.9.1',
    find: async () => join(await debianPackages({ suite: 'bookworm', packages: ['lego'] }), 'usr/bin/lego'),
  },
  { name: 'lego-5', version: '5.3.1', find: async (trial: Trial) => trial.given('lego/lego') },
];

export const legoPrograms: readonly Program[] = builds.flatMap(({ name, version, find }) => [
  { name: `${name}-http`, version, run: async (trial) => checkHttp(trial, await find(trial)) },
  { name: `${name}-dns`, version, run: async (trial) => checkDns(trial, await find(trial)) },
]);

/** The CA asks the last machine, and the first has the server. */
async function start(trial: Trial, lego: string, count: number, flags: readonly string[]) {
  needPrograms('curl', 'openssl');
  const { machines, startAgents } = await startMachines(trial, count, {
    async prepare(machine) {
      await machine.type(['ln', '-sf', lego, '/usr/local/bin/lego']);
      await startAcmeCa(machine, `10.0.0.${count}`);
      return flags;
    },
  });
  const [first] = machines as [Machine];
  const cluster = await startAgents();
  await cluster.apply(...webServer('shop', 'the shop'));
  const curl = (url: string, { address } = first, format = '%{http_code}'): Promise<string> =>
    first.type(
      `curl -sS -m 5 -o /dev/null -w ${format} --noproxy * --cacert ${issuedRoot} --connect-to ::${address}: ${url}`,
    );
  return {
    ...cluster,
    curl,
    /** These commands end with an error if they find a problem. */
    report: async (line: string) => (await first.run([process.execPath, bundledProgram(), ...line.split(' ')])).stdout,
    async untilAllAnswer(url: string, status: string) {
      for (const machine of machines)
        await eventually(`get ${url}`, async () => assert.equal(await curl(url, machine), status) ?? true);
    },
  };
}

async function checkHttp(trial: Trial, lego: string): Promise<void> {
  const { apply, kubectl, curl, report, untilAllAnswer } = await start(trial, lego, 2, httpFlags);
  const named = (name: string, host: string, annotations = {}) =>
    ingressOf(name, host, { annotations, tls: [{ secretName: name }] });
  await kubectl('create secret generic own --from-literal=tls.crt=mine');
  const closed = { 'nginx.ingress.kubernetes.io/whitelist-source-range': '192.0.2.1/32' };
  await apply(
    named('shop', 'www.shop.test'),
    ingressOf('closed', 'closed.shop.test', { annotations: closed, tls: [{}] }),
    named('own', 'own.shop.test'),
    named('other', 'other.shop.test', { 'cert-manager.io/issuer': 'other' }),
    named('typo', 'www.shpo.test'),
    ...gatewayOf('shop', 'gateway.shop.test'),
  );
  await trial.check('both nodes serve an Ingress with a certificate from HTTP-01', () =>
    untilAllAnswer('https://www.shop.test/', '200'),
  );
  const served = (): Promise<string> => curl('https://www.shop.test/', undefined, '%{certs}');
  const before = await served();
  await trial.check('and a Gateway', () => untilAllAnswer('https://gateway.shop.test/', '200'));
  await trial.check('and an Ingress that names no Secret and refuses the address of the CA', async () => {
    await untilAllAnswer('https://closed.shop.test/', '403');
  });
  await trial.check('after the order, the pod gets the requests for challenges', () =>
    untilAllAnswer('http://www.shop.test/.well-known/acme-challenge/x', '404'),
  );
  await trial.check('events, status and why show a failure', async () => {
    const failure = /www\.shpo\.test.*the next attempt is at/;
    const events = 'get events --field-selector reason=CertificateFailed';
    await eventually('the event', async () => failure.exec(await kubectl(events))?.[0]);
    for (const line of ['status', 'why ingress/typo']) assert.match(await report(line), failure);
  });
  await trial.check('the certificate is renewed', () =>
    eventually('renew', async () => (await served()) !== before || undefined),
  );
  await trial.check("a user's Secret stays, and that of cert-manager is not created", async () => {
    assert.equal(await kubectl('get secret own -o jsonpath={.data.*}'), btoa('mine'));
    assert.equal(await kubectl('get secret other --ignore-not-found'), '');
  });
}

async function checkDns(trial: Trial, lego: string): Promise<void> {
  const { apply, untilAllAnswer } = await start(trial, lego, 1, dnsFlags);
  await trial.check('a wildcard without an address gets a certificate by DNS-01', async () => {
    await apply(ingressOf('shop', 'nas.home.test', { tls: [{ hosts: ['*.home.test'], secretName: 'home' }] }));
    await untilAllAnswer('https://nas.home.test/', '200');
  });
}
