import { isPending, type Revision, rollbackCommand } from '@trireme/helm-releases';
import { writeHost } from '../../api/request.ts';
import { ports } from '../../api/transport.ts';
import { Confirm } from '../../dialogs/confirm.tsx';
import { useLoad } from '../../state/use-load.ts';
import { RevisionChanges } from './revision-changes.tsx';

/** The host runs the program helm. */
export function RollBackRelease({ from, to }: { readonly from: Revision; readonly to: Revision }) {
  const { namespace, name, number } = to;
  const url = `./helm/rollback?namespace=${namespace}&name=${name}&from=${from.number}&to=${number}`;
  const { value, error } = useLoad(url, () => writeHost(`${url}&dryRun`, { method: 'POST' }));
  const run = async () => {
    await writeHost(url, { method: 'POST' });
    return { text: `Rolled ${name} back to revision ${number}` };
  };
  // The dry run of helm sends no object to the server.
  const trial = { isPassed: Boolean(value), text: value ? 'helm is ready' : '', problem: error?.message };
  return (
    <Confirm
      title={`Roll back ${name} to revision ${number}`}
      verb="Roll back"
      command={rollbackCommand(to)}
      trial={trial}
      run={run}
    >
      <p class="muted">
        Helm applies the objects of revision {number} and runs its rollback hooks. The data of volumes does not go back.
        If Flux or a HelmChart manages the release, correct that too.
      </p>
      {isPending(from) && (
        <p class="notice waiting">Revision {from.number} is pending. Make sure that no helm still works on it.</p>
      )}
      <RevisionChanges transport={ports.transport} from={from} to={to} />
    </Confirm>
  );
}
