import type { ApiObject } from '@trireme/schema';
import { write } from '../api/request.ts';
import { countText } from '../model/format.ts';
import { type Kind, targetOf, titleOf } from '../model/kinds.ts';
import { remove, restart } from '../model/operations.ts';
import { KindIcon } from '../parts/kind-icon.tsx';
import { Name } from '../parts/text.tsx';
import { hasHistory, serverNowMs } from '../state/cluster.ts';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm } from './confirm.tsx';
import { showUndelete } from './show-undelete.tsx';

interface Props {
  readonly action: 'delete' | 'restart';
  readonly kind: Kind;
  readonly objects: readonly ApiObject[];
}

function noteOf({ action, kind, objects }: Props): string {
  if (action === 'restart') return 'Their pods are replaced as in a rollout.';
  if (objects.every(({ metadata }) => metadata.ownerReferences?.some(({ controller }) => controller)))
    return 'The owner will probably make a replacement.';
  const content = kind.key === 'namespaces' ? 'Everything in it is deleted too.' : 'Owned objects are deleted too.';
  return `${content} ${hasHistory.value ? 'You can restore objects from the history, but not the data of volumes.' : 'This cannot be undone.'}`;
}

/** Deletes or restarts one object or several. */
export function Several(props: Props) {
  const { action, kind, objects } = props;
  const operations = objects.map((object) =>
    action === 'delete' ? remove(kind, object) : restart(kind, object, serverNowMs()),
  );
  const { value, error } = useLoad('dry run', () => Promise.all(operations.map((each) => write(each.write, true))));
  const only = objects.length === 1 ? objects[0] : undefined;
  const what = only?.metadata.name ?? countText(objects.length, kind.kind, titleOf(kind));
  const verb = action === 'delete' ? 'Delete' : 'Restart';
  const run = async (): Promise<Toast> => {
    for (const operation of operations) await write(operation.write);
    if (action === 'restart') return { text: `Restarting ${what}` };
    const canUndo = only && hasHistory.value && !only.metadata.ownerReferences?.length;
    return { text: `Deleted ${what}`, undo: canUndo ? () => showUndelete(kind, targetOf(kind, only)) : undefined };
  };
  return (
    <Confirm
      title={`${verb} ${what}`}
      verb={verb}
      isDestructive={action === 'delete'}
      command={operations.map(({ command }) => command).join('\n')}
      trial={{ isPassed: value !== undefined, problem: error?.message }}
      run={run}
    >
      <ul class="boxed">
        {objects.map(({ metadata: { uid, name = '', namespace } }) => (
          <li key={uid} class="line">
            <span class="object-link grow">
              <KindIcon kind={kind.kind} />
              <Name text={name} />
            </span>
            <span class="faint">{[kind.kind, namespace].filter(Boolean).join(' in ')}</span>
          </li>
        ))}
      </ul>
      <p class="muted">{noteOf(props)}</p>
    </Confirm>
  );
}
