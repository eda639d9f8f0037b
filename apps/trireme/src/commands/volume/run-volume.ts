import { createSystemRandom, createSystemTime } from '@trireme/adapter-system';
import { createProgress, formatTable } from '@trireme/adapter-terminal';
import { type ClaimName, listCopies, saveClaim } from '@trireme/backup';
import { CodedError, escapeControls, messageOf } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { accessOf, withTransport } from '@trireme/target';
import {
  claimKeysOf,
  endMove,
  forceCopy,
  type ListedClaim,
  listClaims,
  type Move,
  type MoveDeps,
  moveClaims,
  planForce,
  readClaims,
} from '@trireme/volumes';
import { confirm } from '../../terminal/confirm.ts';
import type { ClusterOptions } from '../options/index.ts';

export interface ListOptions extends ClusterOptions {
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly output: 'text' | 'json';
}

export interface MoveOptions extends ClusterOptions {
  readonly to?: string;
  readonly from?: string;
  readonly class?: string;
  readonly abort?: boolean;
  readonly finish?: boolean;
  readonly yes?: boolean;
  readonly timeout: number;
}

export interface ForceOptions extends ClusterOptions {
  readonly node: string;
  readonly yes?: boolean;
}

const time = createSystemTime();
const print = (text: string): void => void process.stdout.write(`${escapeControls(text, '\n')}\n`);

export async function runList(options: ListOptions): Promise<void> {
  const target = options.target();
  const only = options.allNamespaces ? undefined : (options.namespace ?? accessOf(target).namespace ?? 'default');
  const claims = await withTransport(target, (transport) => listClaims(createApiClient(transport, { time }), only));
  if (options.output === 'json') return print(JSON.stringify({ claims }, undefined, 2));
  if (claims.length === 0) return print(only ? `The namespace ${only} has no claims. Try -A.` : 'There are no claims.');
  print(formatTable(['CLAIM', 'CLASS', 'SIZE', 'STATE', 'NODES'], claims.map(rowOf)));
  for (const { namespace, name, problem } of claims) if (problem) print(`\n${namespace}/${name}: ${problem}`);
}

function rowOf({ namespace, name, class: className, size, state, copies, nodes }: ListedClaim): readonly string[] {
  const places = copies.map(({ node, text }) => `${node}: ${text}`).join('; ') || nodes.join(', ');
  return [`${namespace}/${name}`, className, size, state, places].map((cell) => cell || '-');
}

export async function runForce(claim: ClaimName, options: ForceOptions): Promise<void> {
  const request = { ...claim, node: options.node };
  await withTransport(options.target(), async (transport) => {
    const client = createApiClient(transport, { time });
    const plan = planForce(await readClaims(client, claim.namespace), request);
    await agree(plan.losses.join('\n'), options);
    await forceCopy(client, time, request, plan);
  });
  print(`${claim.namespace}/${claim.name} continues from the copy on ${options.node}. Its pods can start there.`);
}

async function agree(loss: string, { yes }: { readonly yes?: boolean }): Promise<void> {
  print(loss);
  if (!yes && !(await confirm('Go on?'))) throw new CodedError('refused', 'nothing was changed. To agree, add --yes');
}

export async function runMove(claims: readonly ClaimName[], options: MoveOptions): Promise<void> {
  const { to: node, from, class: className } = options;
  const end = options.abort ? 'abort' : options.finish && 'finish';
  const [namespace = '', other] = new Set(claims.map((claim) => claim.namespace));
  if (other) throw new CodedError('bad-flag', 'volume move: give claims of one namespace');
  if (!end && !node && !className) throw new CodedError('bad-flag', 'volume move: give --to NODE or --class CLASS');
  const request = { namespace, names: [...new Set(claims.map(({ name }) => name))], node, className, from };
  const keys = request.names.map((name) => `${namespace}/${name}`).join(', ');
  const { stage, line } = createProgress();
  process.once('SIGINT', () => {
    line('Interrupted. Pods that were stopped stay so until you repeat the command, or give --abort.');
    process.exit(130);
  });
  await withTransport(options.target(), async (transport) => {
    const client = createApiClient(transport, { time });
    const deps = { client, transport, time, random: createSystemRandom(), stage, timeoutMs: options.timeout };
    const work = end ? endMove(deps, request, end, (loss) => agree(loss, options)) : moveClaims(deps, request);
    const move = await work.catch((cause: unknown) => {
      throw new CodedError('cannot-move', `move ${keys}: ${messageOf(cause)}`, { cause });
    });
    if (!move && end) return print(`${keys}: the move of the copy is cancelled.`);
    if (!move) return print(`${keys}: the data is ${node ? `on ${node}` : `in the class ${className}`}.`);
    print(resultOf(move));
    if (!move.isAborted) await backUp(deps, move);
  });
}

function resultOf(move: Move): string {
  const { node, className, parts, isAborted } = move;
  const keys = claimKeysOf(move).join(', ');
  if (isAborted) return `${keys}: back on the old volume.`;
  if (parts.every(({ from, to }) => from.volume === to.volume))
    return `${keys}: moved to ${node}. Your manifests need no change.`;
  return `${keys}: moved to the class ${className} on ${node}.
If the manifest or chart of the claim names a class, set storageClassName: ${className} there, and remove any volumeName.
A StatefulSet goes on as it is, and gives new replicas the former class. To change its volumeClaimTemplates, delete it with --cascade=orphan and apply it again.`;
}

/** The old data is gone, and a volume of another class has no backup yet. */
async function backUp({ transport, stage }: MoveDeps, { namespace, parts }: Move): Promise<void> {
  for (const { claim } of parts) {
    const { name } = claim.metadata;
    try {
      if ((await listCopies(transport)).url === undefined) return;
      await stage(`back up ${name}`, () => saveClaim(transport, { namespace, name }));
    } catch (error) {
      print(`Its backup failed: ${messageOf(error)}. Run: trireme backup save-claim ${namespace}/${name}`);
    }
  }
}
