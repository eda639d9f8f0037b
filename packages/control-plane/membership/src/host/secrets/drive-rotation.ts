import { emptyBytes, fromBase64, fromUtf8, messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { CancelSignal, Logger, StoreMember, Time } from '@trireme/ports';
import { nodes, secrets as secretObjects } from '@trireme/schema/resources';
import { caAnnotation, nodeKeyAnnotation } from '../../admission/node-claim.ts';
import { type ClusterSecrets, rotationsOf } from '../../secrets/cluster-secrets.ts';
import { caMark, type KeyPair, tokenKeyId } from '../../secrets/pem.ts';
import { nextRotationStep, type RotationFacts } from '../../secrets/rotation.ts';
import { repeat } from '../repeat.ts';
import { changeSecrets, confirmedGenerations, type SharedSecrets } from './shared-secrets.ts';

export interface RotationDeps {
  readonly store: Pick<StoreMember, 'isLeader' | 'members'>;
  readonly client: ApiClient;
  readonly time: Time;
  readonly logger: Logger;
  readonly shared: SharedSecrets;
}

/** Advances rotations of keys while this member is the leader. Runs until the signal aborts. */
export function driveRotation(deps: RotationDeps, signal: CancelSignal): Promise<void> {
  const { shared, store, logger, time } = deps;
  const run = async (): Promise<void> => {
    if (shared.held.current().rotation && store.isLeader()) await takeStep(deps);
  };
  const onFailure = (error: unknown): void =>
    logger.log('warn', 'cannot continue the rotation of keys, retrying', { error: messageOf(error) });
  return repeat(time, { everyMs: 2000, run, onFailure }, signal);
}

async function takeStep(deps: RotationDeps): Promise<void> {
  const { secrets, steps } = await findSteps(deps);
  const { rotation, step } = steps.find((each) => each.step.type === 'change') ?? {};
  if (!rotation || step?.type !== 'change') return;
  // Tokens in Secrets never expire, so they are replaced before their signing key is retired.
  if (rotation.phase === 'retire' && rotation.keys.serviceAccountKey)
    await renewSecretTokens(deps.client, secrets.serviceAccountKey);
  const changed = await changeSecrets(deps.shared, (newest) =>
    newest.generation === secrets.generation ? step.next : undefined,
  );
  const phase = rotation.phase === 'trust' ? 'retire' : 'finished';
  if (changed)
    deps.logger.log('info', 'the rotation of keys has advanced', { keys: Object.keys(rotation.keys).join(), phase });
}

/** Returns the next step of each rotation: a change of the secrets, or the reason to wait. */
export async function findSteps(deps: RotationDeps) {
  const secrets = deps.shared.held.current();
  const facts = await findFacts(deps, secrets);
  return {
    secrets,
    steps: rotationsOf(secrets).map((rotation) => ({ rotation, step: nextRotationStep(secrets, facts, rotation) })),
  };
}

async function findFacts(
  { shared: { kv }, store, client, time }: RotationDeps,
  secrets: ClusterSecrets,
): Promise<RotationFacts> {
  const [members, confirmed, { items }] = await Promise.all([
    store.members(),
    confirmedGenerations(kv),
    client.resource(nodes).list(),
  ]);
  const present = caMark(secrets.ca.certificatePem);
  return {
    nowMs: time.now(),
    members: members.map(({ id, name }) => ({ name: name || String(id), generation: confirmed.get(String(id)) })),
    nodesBehind: items.flatMap(({ metadata: { name = '', annotations = {} } }) =>
      annotations[nodeKeyAnnotation] !== undefined && annotations[caAnnotation] !== present ? [name] : [],
    ),
  };
}

/** Removes tokens that an older key has signed from Secrets. The tokens controller then issues new tokens. */
async function renewSecretTokens(client: ApiClient, { publicKeyPem }: KeyPair): Promise<void> {
  const present = tokenKeyId(publicKeyPem);
  const resource = client.resource(secretObjects);
  const { items } = await resource.list({ fieldSelector: 'type=kubernetes.io/service-account-token' });
  for (const { metadata, data } of items) {
    if (!data?.token || keyIdOf(data.token) === present) continue;
    const { name = '', namespace } = metadata;
    await resource.patch({ name, namespace }, { type: 'merge', body: { data: { token: null } } });
  }
}

function keyIdOf(encodedToken: string): string | undefined {
  const decode = (base64: string): string => fromUtf8(fromBase64(base64) ?? emptyBytes);
  const [header = ''] = decode(encodedToken).split('.');
  const padded = header
    .replaceAll('-', '+')
    .replaceAll('_', '/')
    .padEnd(Math.ceil(header.length / 4) * 4, '=');
  try {
    return (JSON.parse(decode(padded)) as { readonly kid?: string }).kid;
  } catch {
    return undefined;
  }
}
