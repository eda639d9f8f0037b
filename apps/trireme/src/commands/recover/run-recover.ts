import { createInterface } from 'node:readline/promises';
import { createSystemTime } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { recoverFromLastMember } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { type ClusterChoice, findLocalCluster, serverOf } from '@trireme/local-cluster';
import { setupLine } from '@trireme/service';
import { createToken } from '../token/token-client.ts';

const tokenLifeMs = 24 * 3_600_000;

export async function runRecover(
  options: ClusterChoice & { readonly member?: number; readonly yes?: boolean },
): Promise<void> {
  const cluster = findLocalCluster(options);
  const confirm = options.yes ? async () => undefined : ask;
  const recovery = await recoverFromLastMember(createSystemTime(), cluster, options.member, { print, confirm });
  if (!recovery) return;
  if (cluster.by === 'up')
    return print(`Start it: ./trireme up --name ${cluster.clusterName}. The other members join again.`);
  if (recovery.givenUp.length > 0)
    print(
      'The pods and claims of lost machines move only when their nodes are removed. For those that were nodes, run:',
    );
  for (const name of recovery.givenUp) print(`  ./trireme node remove ${name}`);
  if (!recovery.isStarted)
    return print(
      'First start the server as before: ./trireme server. New servers join with the first line of ./trireme token.',
    );
  const token = await createToken(cluster, { role: 'server', ttlMs: tokenLifeMs });
  print('The server runs again. Run this line on each new server, within 24 hours:');
  console.log(setupLine(token, serverOf(cluster).replace('https://', '')));
}

async function ask(): Promise<void> {
  const refusal = new CodedError(
    'not-confirmed',
    'recover: nothing was changed. To recover without a question, add --yes',
  );
  if (!process.stdin.isTTY) throw refusal;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    // Ctrl-C is a no, so that a service that was stopped starts again.
    const answer = await terminal.question('Give up the other members for good? [y/N] ').catch(() => '');
    if (!/^y(es)?$/i.test(answer.trim())) throw refusal;
  } finally {
    terminal.close();
  }
}

function print(text: string): void {
  console.log(withCommandName(text));
}
