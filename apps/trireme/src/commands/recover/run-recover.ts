import { setupLine } from '@trireme/adapter-installation';
import { withCommandName } from '@trireme/adapter-terminal';
import { recoverFromLastMember } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { serverOf } from '@trireme/target';
import { confirm } from '../../terminal/confirm.ts';
import type { ClusterOptions } from '../options/index.ts';
import { createToken } from '../token/token-client.ts';

const tokenLifeMs = 24 * 3_600_000;

export async function runRecover(
  options: ClusterOptions & { readonly member?: number; readonly yes?: boolean },
): Promise<void> {
  const cluster = options.target();
  const recovery = await recoverFromLastMember(cluster, options.member, {
    print,
    confirm: options.yes ? async () => undefined : ask,
  });
  if (!recovery) return;
  if (cluster.keeper) return print(`Start it: ./trireme up --name ${cluster.name}. The other members join again.`);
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

/** Ctrl-C is a no, so that a service that was stopped starts again. */
async function ask(): Promise<void> {
  if (await confirm('Give up the other members for good?')) return;
  throw new CodedError('not-confirmed', 'recover: nothing was changed. To recover without a question, add --yes');
}

function print(text: string): void {
  console.log(withCommandName(text));
}
