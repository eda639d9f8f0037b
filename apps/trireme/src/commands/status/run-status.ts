import { withCommandName } from '../../terminal/command-name.ts';
import { collectStatus } from './collect.ts';
import type { StatusOptions } from './command-options.ts';
import { renderStatus } from './render.ts';

/** Exits with 1 if no member is ready, so that scripts can wait for the cluster. */
export async function runStatus(options: StatusOptions): Promise<void> {
  const status = await collectStatus(options);
  process.stdout.write(
    options.output === 'json'
      ? `${JSON.stringify(status, null, 2)}\n`
      : withCommandName(renderStatus(status, Date.now())),
  );
  if (!status.members.some((member) => member.state === 'ready')) process.exitCode = 1;
}
