import { createSystemTime } from '@trireme/adapter-system';
import { createProgress, formatTable } from '@trireme/adapter-terminal';
import { isStatus } from '@trireme/api-machinery';
import { CodedError, escapeControls, messageOf } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { sleep } from '@trireme/ports';
import { pullOrder, type Registries, registriesIn, registriesReportOf } from '@trireme/registries';
import { isNodeReady, registriesSecret } from '@trireme/rules/nodes';
import { nodes, secrets } from '@trireme/schema/resources';
import type { Node, Secret } from '@trireme/schema/types/core/v1';
import { type Target, withTransport } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';
import { readRegistriesFile } from './registries-file.ts';

const time = createSystemTime();
const waitMs = 30_000;

export async function setRegistries(path: string, options: ClusterOptions): Promise<void> {
  const { data, warnings } = readRegistriesFile(path);
  await withClient(options.target(), async (client) => {
    const old = await readSecret(client);
    const resource = client.resource(secrets);
    const secret = old
      ? await resource.update({ ...old, data })
      : await resource.create({ apiVersion: 'v1', kind: 'Secret', metadata: registriesSecret, data });
    print(registriesIn(secret).registries, warnings);
    await waitForNodes(client, secret);
  });
}

export function showRegistries(options: ClusterOptions): Promise<void> {
  return withClient(options.target(), async (client) => {
    const secret = await readSecret(client);
    if (!secret)
      return createProgress().line('The cluster has no settings for registries. See: ./trireme registries set --help');
    try {
      const { registries, warnings } = registriesIn(secret);
      print(registries, warnings);
    } catch (cause) {
      const { namespace, name } = registriesSecret;
      throw new CodedError('bad-registries', `read the Secret ${namespace}/${name}: ${messageOf(cause)}`, { cause });
    }
    printNodes((await client.resource(nodes).listAll()).items, secret);
  });
}

export function removeRegistries(options: ClusterOptions): Promise<void> {
  return withClient(options.target(), async (client) => {
    if (await readSecret(client)) await client.resource(secrets).delete(registriesSecret);
    await waitForNodes(client, undefined);
  });
}

function withClient(target: Target, work: (client: ApiClient) => Promise<void>): Promise<void> {
  return withTransport(target, (transport) => work(createApiClient(transport, { time })));
}

function readSecret(client: ApiClient): Promise<Secret | undefined> {
  return client
    .resource(secrets)
    .get(registriesSecret)
    .catch((error: unknown) => (isStatus(error, 'NotFound') ? undefined : Promise.reject(error)));
}

const isSimulated = ({ status }: Node) => status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated://');
const isCurrent = (node: Node, secret: Secret | undefined) =>
  registriesReportOf(node)?.version === secret?.metadata.resourceVersion;

async function waitForNodes(client: ApiClient, secret: Secret | undefined): Promise<void> {
  const untilMs = time.monotonic() + waitMs;
  for (;;) {
    const { items } = await client.resource(nodes).listAll();
    const late = items.filter((node) => isNodeReady(node) && !isSimulated(node) && !isCurrent(node, secret));
    if (late.length === 0) return printNodes(items, secret);
    if (time.monotonic() > untilMs) {
      const names = late.map(({ metadata }) => metadata.name).join(', ');
      const next = 'Nodes of older releases ignore them. See: ./trireme logs agent';
      throw new CodedError(
        'no-answer',
        `the settings are stored, but ${names} did not confirm them within 30 s. ${next}`,
      );
    }
    await sleep(time, 200);
  }
}

function print(registries: Registries, warnings: readonly string[]): void {
  for (const warning of warnings) createProgress().line(`Warning: ${warning}`);
  const rows = [...new Set([...registries.mirrors.keys(), ...registries.hosts.keys()])].map((name) => {
    const order = pullOrder(registries, name).map(
      ({ scheme, host, path }) => `${scheme}://${host}${path === '/v2' ? '' : path}`,
    );
    const { login, bearerToken, caFile, client, skipsVerification } = registries.hosts.get(name) ?? {};
    const settings = [
      (login || bearerToken) && (login?.username ? `user ${escapeControls(login.username)}` : 'token'),
      caFile && 'own CA',
      client && 'client certificate',
      skipsVerification && 'certificate not verified',
    ];
    return [name, order.join(', '), settings.filter(Boolean).join(', ')];
  });
  process.stdout.write(`${formatTable(['REGISTRY', 'PULLS FROM', 'WITH'], rows)}\n\n`);
}

function printNodes(all: readonly Node[], secret: Secret | undefined): void {
  const stateOf = (node: Node): string => {
    if (isSimulated(node)) return 'simulated: pulls nothing';
    if (!isCurrent(node, secret))
      return isNodeReady(node) ? 'not applied yet' : 'not Ready: applies them when it is back';
    return escapeControls(registriesReportOf(node)?.problems.join('; ') || (secret ? 'applied' : 'removed'));
  };
  process.stdout.write(
    `${formatTable(
      ['NODE', 'SETTINGS'],
      all.map((node) => [node.metadata.name, stateOf(node)]),
    )}\n`,
  );
}
