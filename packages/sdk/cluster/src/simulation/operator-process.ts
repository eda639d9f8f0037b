import { StatusError } from '@trireme/api-machinery';
import { createDirectTransport } from '@trireme/apiserver';
import { peerOf, subjects } from '@trireme/member';
import type { Cluster } from '../compose-cluster.ts';
import { createFailover } from '../failover.ts';
import { createLifetime, type Lifetime } from '../lifetime.ts';
import { parseServiceAccount } from '../service-account-name.ts';
import type { LinkToApi } from '../world.ts';
import type { Journal } from './journal.ts';
import type { RequestLog } from './request-log.ts';
import type { Operator } from './simulation.ts';

export const operatorName = 'operator';
const restartMs = 1000;

export interface OperatorProcess {
  /** Kills the process first if it runs. */
  restart(): void;
  kill(): void;
}

interface OperatorProcessDeps {
  readonly cluster: Cluster;
  readonly link: LinkToApi;
  readonly journal: Journal;
  readonly log: RequestLog;
  /** 'namespace/name'. Absent: the operator is an administrator. */
  readonly serviceAccount: string | undefined;
}

export function createOperatorProcess(deps: OperatorProcessDeps, operator: Operator): OperatorProcess {
  const { cluster, link, journal, log, serviceAccount } = deps;
  const peer = peerOf(serviceAccount ? subjectOf(serviceAccount) : subjects.administrator);
  const { time, random, members } = cluster;
  const logger = journal.logger.with({ process: operatorName });
  let life: Lifetime | undefined;
  let starts = 0;

  const run = async (own: Lifetime): Promise<void> => {
    // Each process prefers another member, whose caches may be older than those of the last one.
    const api = log.recording('operator', createDirectTransport(createFailover(members, starts++), peer));
    try {
      await operator({ transport: link(operatorName, own, api), time: own.time, random, logger });
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      logger.log('warn', 'the operator ended and will be restarted', { error: error.message });
      own.end();
      time.after(restartMs, () => own === life && restart());
    }
  };
  const kill = (): void => {
    life?.end();
    life = undefined;
  };
  const restart = (): void => {
    kill();
    life = createLifetime(time, 'the operator');
    run(life).catch(journal.crash);
  };
  return { restart, kill };
}

function subjectOf(serviceAccount: string) {
  const { namespace, name } = parseServiceAccount(serviceAccount);
  const organizations = ['system:serviceaccounts', `system:serviceaccounts:${namespace}`];
  return { commonName: `system:serviceaccount:${namespace}:${name}`, organizations };
}
