import { X509Certificate } from 'node:crypto';
import { readContext } from '@trireme/adapter-credentials';
import { messageOf } from '@trireme/base';
import { connect, freeDiskBytes, processesOf, serverOf, type Target } from '@trireme/target';
import { askNodes } from './ask-nodes.ts';
import { checkObjects } from './check-objects.ts';
import type { ClusterFacts, ClusterStatus } from './cluster-status.ts';
import { findMembers } from './find-members.ts';
import { judge } from './judge/judge.ts';
import { patientTimeoutMs } from './measure.ts';

interface CollectOptions extends Pick<ClusterFacts, 'machineProblems'> {
  /** Also finds the problems of all objects. */
  readonly hasObjects?: boolean;
}

/** Asks every member and node, reads the process tables, and judges. A part that does not answer is reported, not thrown. */
export async function collectStatus(
  target: Target,
  { machineProblems, hasObjects }: CollectOptions = {},
): Promise<ClusterStatus> {
  const { keeper } = target;
  const found = await findMembers(target);
  const serving = found.members.filter(({ hasMajority }) => hasMajority).map(({ address }) => `https://${address}`);
  // The directory of a node that was started by hand stays after its removal.
  const expected = keeper ? target.nodes.filter(({ isRemoved }) => !isRemoved).map(({ name }) => name) : [];
  const open = () => connect(target, serving.length > 0 ? serving : undefined, patientTimeoutMs);
  const facts: ClusterFacts = {
    name: target.name,
    ...(keeper && { runtime: keeper.runtime, etcdClient: keeper.adminFiles }),
    ...(keeper?.driver && { driver: keeper.driver, localhostPorts: keeper.localhostPorts() }),
    egress: target.egress,
    freeDiskBytes: keeper && freeDiskBytes(target.directory ?? ''),
    server: serverOf(target),
    ...found,
    ...(await askNodes(open(), expected)),
    processes: processesOf(target),
    machineProblems,
    kubeconfig: kubeconfigOf(target),
  };
  return { ...facts, ...judge(facts, Date.now()), ...(hasObjects && (await checkObjects(open(), facts))) };
}

function kubeconfigOf({ kubeconfig: file, name, login }: Target): ClusterFacts['kubeconfig'] {
  try {
    const { cert } = (login ?? readContext(file, name)).tls;
    return { file, expiresMs: cert ? Date.parse(new X509Certificate(cert).validTo) : undefined };
  } catch (error) {
    return { file, problem: messageOf(error) };
  }
}
