import { CircleCheck } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { asRequestError, write } from '../api/request.ts';
import type { Write } from '../model/operations.ts';
import { Command } from '../parts/command.tsx';
import { Icon } from '../parts/icon.tsx';
import { Modal } from '../parts/modal.tsx';
import { refreshes } from '../state/cluster.ts';
import { edits } from '../state/edits.ts';
import { closeDialog, showToast, type Toast } from '../state/overlays.ts';

interface Props {
  readonly title: string;
  readonly verb: string;
  readonly isDestructive?: boolean;
  readonly command: string;
  /** The state of the trial that comes before the change. The button works once it has passed. */
  readonly trial: { readonly isPassed: boolean; readonly text?: string; readonly problem?: string | undefined };
  /** Makes the change, and returns what to tell the user. */
  readonly run: () => Promise<Toast>;
  readonly children: ComponentChildren;
}

/** The frame of every change: what will happen, the command that does the same, and one button. */
export function Confirm({ title, verb, isDestructive, command, trial, run, children }: Props) {
  const [isRunning, setRunning] = useState(false);
  const [failure, setFailure] = useState<string>();
  // The user has changed the input since.
  if (failure && !trial.isPassed) setFailure(undefined);
  const problem = failure ?? trial.problem;
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    if (!trial.isPassed || isRunning) return;
    setRunning(true);
    try {
      showToast(await run());
      edits.dialog.value = false;
      closeDialog();
    } catch (error) {
      setFailure(asRequestError(error).message);
    }
    setRunning(false);
    refreshes.value++;
  };
  return (
    <Modal title={title}>
      <form onSubmit={(event) => void submit(event)}>
        <div class="modal-body">
          {children}
          {problem && (
            <p class="notice failing" role="alert">
              {problem}
            </p>
          )}
          <Command text={command} />
        </div>
        <div class="modal-foot">
          <span class="trial grow" role="status">
            {trial.isPassed && <Icon of={CircleCheck} />}
            {trial.text ?? (trial.isPassed ? 'The dry run passed' : problem ? '' : 'Trying it on the server…')}
          </span>
          <button type="button" class="button" onClick={closeDialog}>
            Cancel
          </button>
          <button
            type="submit"
            class={`button ${isDestructive ? 'danger' : 'primary'}`}
            disabled={!trial.isPassed || isRunning}
          >
            {verb}
          </button>
        </div>
      </form>
    </Modal>
  );
}

/** What the button "Undo" of a toast does. */
export const undoing = (request: Write | undefined): Toast['undo'] =>
  request &&
  (() => {
    write(request).then(
      () => showToast({ text: 'Undone' }),
      (error: unknown) => showToast({ text: asRequestError(error).message, isFailure: true }),
    );
  });
