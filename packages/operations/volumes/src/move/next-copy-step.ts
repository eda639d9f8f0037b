import { nextSerial, placeReplica, replicaHealth, replicasOf, withReplicas } from '@trireme/rules/volumes';
import { persistentvolumes } from '@trireme/schema/resources';
import { boundClaim, type ClaimFacts, refusal } from '../read-claims.ts';
import { type Step, write } from './step.ts';

interface CopyMove {
  readonly name: string;
  readonly to: string;
  readonly from: string | undefined;
}

/** The next step to move one copy of a replicated volume. Undefined when it is on its node, and both copies are good. */
export function nextCopyStep({ name, to, from }: CopyMove, facts: ClaimFacts, nowMs: number): Step | undefined {
  const { volume } = boundClaim(facts, name);
  const [record, health] = [replicasOf(volume), replicaHealth(volume, facts.nodes)];
  if (!record || !health) throw refusal(`${name} has no record of its copies`);
  const title = `build a copy of ${name} on ${to}`;
  const states = health.copies.map(({ node, text }) => `${node}: ${text}`).join('; ');
  const waiting = { title, actions: [], waitsFor: `two good copies (${states})` };
  const copyOn = (node: string | undefined) => record.copies.find((copy) => copy.node === node);
  if (copyOn(to) && copyOn(from)) throw refusal(`${to} has a copy of ${name} already. Name a third node`);
  if (copyOn(to)) return health.state === 'healthy' ? undefined : waiting;
  if (record.move?.to === to && (from ?? record.move.from) === record.move.from) return waiting;
  const isGood = (node: string): boolean => health.copies.some((copy) => copy.node === node && copy.state === 'good');
  const spare =
    record.copies.find(({ node }) => !isGood(node)) ?? record.copies.findLast(({ state }) => !state?.isPrimary);
  const leaving = from === undefined ? spare : copyOn(from);
  if (record.copies.length < 2)
    throw refusal(`${name} has one copy. The cluster builds another when a node can take it`);
  if (!leaving) throw refusal(`${name} has no copy on ${from} (${states})`);
  if (leaving.state?.isPrimary)
    throw refusal(`the copy of ${name} on ${leaving.node} is in use. Cordon that node and delete the pod, or drain it`);
  const staying = record.copies.find((copy) => copy !== leaving && isGood(copy.node));
  if (!staying) throw refusal(`${name} would keep no good copy (${states})`);
  const { candidates, refusals } = placeReplica(volume, staying.node, { nodes: facts.nodes, volumes: [], pods: [] });
  if (!candidates.includes(to))
    throw refusal(`${to} cannot take a copy: ${refusals.get(to) ?? 'there is no such node'}`);
  const next = { ...record, serial: nextSerial(record, nowMs), move: { from: leaving.node, to } };
  return { title, actions: [write('update', persistentvolumes, withReplicas(volume, next))] };
}
