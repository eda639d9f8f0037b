import type { ApiObject } from '@trireme/schema';
import type { ComponentChildren } from 'preact';
import { write } from '../api/request.ts';
import { formatExact } from '../model/exact-json.ts';
import type { Operation } from '../model/operations.ts';
import { withoutSecrets } from '../model/secrets.ts';
import { Difference } from '../parts/difference.tsx';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm, undoing } from './confirm.tsx';

interface Props {
  readonly title: string;
  readonly verb: string;
  /** The text of the toast. */
  readonly done: string;
  readonly before: ApiObject;
  readonly operation: Operation;
  readonly note?: string;
  /** Makes the change in place of the operation, which is then only tried. */
  readonly perform?: () => Promise<void>;
  readonly onDone?: () => void;
  /** Fields that change the operation. */
  readonly children?: ComponentChildren;
}

/** Sends a change as a dry run, and shows what the server would store. */
export function Review({ title, verb, done, before, operation, note, perform, onDone, children }: Props) {
  const sent = formatExact(operation.write);
  const { value } = useLoad(
    'dry run',
    () =>
      write<ApiObject>(operation.write, true).then(
        (after) => ({ sent, after, problem: undefined }),
        (error: Error) => ({ sent, after: undefined, problem: error.message }),
      ),
    sent,
  );
  const run = async (): Promise<Toast> => {
    await (perform ? perform() : write(operation.write));
    onDone?.();
    return { text: done, undo: undoing(operation.undo) };
  };
  // An object from a list has no managedFields.
  const owner = (before.metadata.managedFields ?? value?.after?.metadata.managedFields)?.find(
    ({ operation, manager = '', subresource }) =>
      !subresource && (operation === 'Apply' || /^helm|client-side-apply$/.test(manager)),
  )?.manager;
  return (
    <Confirm
      title={title}
      verb={verb}
      command={operation.command}
      trial={{ isPassed: value?.sent === sent && !value.problem, problem: value?.problem }}
      run={run}
    >
      {note && <p class="muted">{note}</p>}
      {owner && (
        <p class="muted">
          The next apply by <b>{owner}</b> can undo this, so change its source too.
        </p>
      )}
      {children}
      {value?.after && <Difference before={withoutSecrets(before)} after={withoutSecrets(value.after, before)} />}
    </Confirm>
  );
}
