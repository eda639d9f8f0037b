import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError, escapeControls } from '@trireme/base';
import { revertWrite } from '@trireme/blame/host';
import { blame } from '@trireme/cluster/node';
import { confirm } from '../../terminal/confirm.ts';
import type { ClusterOptions } from '../options/index.ts';
import { printJson } from '../past/format-past.ts';
import { withConnection } from '../past/with-connection.ts';
import { formatBlame, revertText } from './format-blame.ts';

export interface BlameOptions extends ClusterOptions {
  readonly namespace?: string;
  readonly to?: string;
  /** The revision of the write that the user has agreed to revert. */
  readonly revert?: number;
  readonly output: 'text' | 'json';
}

/** `object`: 'KIND/NAME'. */
export function runBlame(object: string, options: BlameOptions): Promise<void> {
  const action = `blame ${object}`;
  const isJson = options.output === 'json';
  return withConnection(action, options, async (connection) => {
    const { ref, name } = await connection.findWithReleases(object);
    if (!name)
      throw new CodedError(
        'bad-subject',
        `${action}: name one object as KIND/NAME. Find those in trouble with: ./trireme why`,
      );
    const kind = ref ? `${ref.resource}${ref.group && `.${ref.group}`}` : 'helm';
    const subject = { kind, name, namespace: connection.namespace ?? '', to: options.to };
    const onProgress = (step: string): void => console.error(escapeControls(`${step}...`));
    const found = await blame(connection, subject, isJson && !process.stderr.isTTY ? {} : { onProgress });
    const { write } = found;
    if (!isJson) console.log(formatBlame(found));
    // --revert names the revision that the user has reviewed. If blame now finds a different write, it reverts nothing.
    if (options.revert !== undefined && options.revert !== write?.revision) {
      const blamed = write ? `the blamed write has the revision ${write.revision}` : 'no write is blamed';
      throw new CodedError('not-confirmed', `${action}: nothing was changed, because ${blamed}`);
    }
    const isAgreed =
      write &&
      (options.revert !== undefined ||
        (!isJson && (await confirm(escapeControls(`\nRevert it, and ${revertText(write)}?`)))));
    if (isAgreed) await revertWrite(connection, write);
    if (isJson) printJson({ ...found, reverted: Boolean(isAgreed) });
    else if (isAgreed)
      console.log(
        withCommandName(
          `\nReverted. See the effect with: ./trireme why ${object}${options.to ? ` --to ${options.to}` : ''} --watch`,
        ),
      );
    else if (write)
      console.log(
        escapeControls(`\nTo ${revertText(write)}, run this command again with: --revert ${write.revision}`, '\n'),
      );
  });
}
