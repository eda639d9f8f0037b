import { StatusError } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { hasCode, messageOf, utf8 } from '@trireme/base';
import { isRefusal, type JsonRequest, requestJson } from '@trireme/client';
import { encryptionPath, type JoinRole, membersPath, rotationPath, tokensPath } from '@trireme/membership';
import { sleep } from '@trireme/ports';
import { type Checks, secretsPrefix } from './checks.ts';
import type { Machine } from './machine.ts';
import type { JoinLine, Server } from './server.ts';
import type { World } from './world.ts';

/** The cluster of a seed. */
export interface Cluster {
  readonly world: World;
  readonly machines: readonly Machine[];
  readonly checks: Checks;
}

const administrator = {
  address: '127.0.0.1:1',
  certificate: { commonName: 'admin', organizations: ['system:masters'], fingerprint: '' },
};
/** Errors whose messages tell the operator to print a new token. */
const needsToken = ['data-lost', 'log-lost', 'wrong-cluster', 'member-removed'];
/** Errors after which the same command may work. */
const isPassing = (error: unknown): boolean =>
  hasCode(error, 'ENOSPC') || hasCode(error, 'not-ready') || (error instanceof StatusError && !isRefusal(error));

/** Runs a command on a member's machine. Undefined if it fails. */
export function ask<T>(
  { world, checks }: Cluster,
  request: Omit<JsonRequest, 'what'>,
  on?: Server,
): Promise<T | undefined> {
  const members = checks.members();
  const server = on ?? (members.length > 0 ? world.random.pick(members) : undefined);
  if (!server) return Promise.resolve(undefined);
  const asked = requestJson<T>({ request: (each) => server.handler(each, administrator) }, { ...request, what: 'ask' });
  return withTimeout(world.loop, 8000, asked, () => undefined).catch(() => undefined);
}

export async function printJoinLine(cluster: Cluster, role: JoinRole): Promise<JoinLine> {
  for (;;) {
    const answer = await ask<{ readonly token: string }>(cluster, {
      method: 'POST',
      path: tokensPath,
      body: { role, ttlMs: 20_000 },
    });
    if (answer)
      return { token: answer.token, addresses: cluster.checks.members().map(({ process }) => process.address) };
    await sleep(cluster.world.loop, 500);
  }
}

/** Restarts a server as systemd does, and follows the remedies in its messages as a person does. */
export async function keepRunning(cluster: Cluster, machine: Machine): Promise<void> {
  const { world } = cluster;
  for (;;) {
    const { error } = machine;
    if (isRefusal(error) || needsToken.some((code) => hasCode(error, code))) {
      if (hasCode(error, 'member-removed') || messageOf(error).includes('belongs to another cluster'))
        machine.directory.lose(['record', 'store', 'pki', 'note']);
      const namesake = /member remove (\d+)/.exec(messageOf(error))?.[1];
      if (namesake) await ask(cluster, { method: 'DELETE', path: `${membersPath}/${namesake}` });
      machine.joinLine = await printJoinLine(cluster, 'server');
    } else if (messageOf(error).includes('connect to')) machine.joinLine = await printJoinLine(cluster, 'server');
    else if (error && !isPassing(error) && !messageOf(error).includes('connect'))
      world.fail('no-crash', `${machine.name}: ${(error as Error).stack}`);
    if (!machine.isRunning) machine.start();
    while (machine.isRunning) await sleep(world.loop, 500);
    await sleep(world.loop, (world.isCalm ? 500 : world.random.pick([500, 500, 8000])) * world.random.float());
  }
}

/** Begins rotations of all three kinds, and writes Secrets. */
export async function rotateKeys(cluster: Cluster): Promise<void> {
  const { world, checks } = cluster;
  const { random, loop } = world;
  for (let count = 1; !world.isCalm; count++) {
    const subject = random.pick(['authorities', 'authorities', 'service-account-key', 'encryption']);
    const request =
      subject === 'encryption'
        ? { path: encryptionPath, body: { action: 'rotate' } }
        : { path: rotationPath, body: { subject, overlapMs: random.pick([0, 3000]) } };
    if (await ask(cluster, { method: 'POST', ...request })) world.note(`rotations of ${subject}`);
    if (checks.members()[0]?.held.current().secondRotation) world.note('two rotations at once');
    const name = `secret-${count}`;
    const put = {
      key: utf8(secretsPrefix + name),
      value: utf8(JSON.stringify({ metadata: { name, namespace: 'default' } })),
    };
    const members = checks.members();
    if (members.length > 0)
      random
        .pick(members)
        .encrypted.txn({ success: [{ type: 'put', request: put }] })
        .then(
          () => checks.written.push(name),
          () => undefined,
        );
    await sleep(loop, 5000 * random.float());
  }
}
