import type { ApiObject, ObjectList } from '@trireme/schema';
import { ArrowRight } from 'lucide';
import { asRequestError, read, write } from '../api/request.ts';
import { type DrainOutcome, tryDrain } from '../api/what-if.ts';
import { countText } from '../model/format.ts';
import type { Kind } from '../model/kinds.ts';
import { cordon, evictionsOf, kubectl } from '../model/operations.ts';
import { Loading } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { Status } from '../parts/status.tsx';
import { Name } from '../parts/text.tsx';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm } from './confirm.tsx';

function Effects({ outcome: { pods, blocked, unknowns } }: { readonly outcome: DrainOutcome }) {
  return (
    <>
      <ul class="boxed">
        {pods.length + blocked.length === 0 && <li class="muted">No pod would move.</li>}
        {blocked.map(({ object, reason }) => (
          <li key={object}>
            <div class="line">
              <span class="grow clip">{object}</span>
              <Status health={{ level: 'waiting', word: 'Blocked' }} />
            </div>
            <p class="muted">{reason}</p>
          </li>
        ))}
        {pods.map(({ before, after, effect, reason }) => (
          <li key={before?.name ?? after?.name}>
            <div class="line">
              <span class="grow">
                <Name text={before?.name ?? after?.name ?? ''} />
              </span>
              {effect === 'moves' ? (
                <span class="line muted">
                  <Icon of={ArrowRight} />
                  {after?.node}
                </span>
              ) : (
                <Status
                  health={{ level: effect === 'starts' || effect === 'restarts' ? 'ok' : 'waiting', word: effect }}
                />
              )}
            </div>
            {reason && <p class="muted">{reason}</p>}
          </li>
        ))}
      </ul>
      {unknowns.length > 0 && <p class="faint">{unknowns.join(' ')}</p>}
    </>
  );
}

/** Tries the drain in a copy of the cluster, then cordons the node and evicts its pods. */
export function Drain({ kind, node }: { readonly kind: Kind; readonly node: ApiObject }) {
  const { name = '' } = node.metadata;
  const { value, error } = useLoad('what if', () => tryDrain(name));
  const run = async (): Promise<Toast> => {
    await write(cordon(kind, node, true).write);
    const { items } = await read<ObjectList>(
      `/api/v1/pods?fieldSelector=${encodeURIComponent(`spec.nodeName=${name}`)}`,
    );
    const evictions = evictionsOf(items);
    const refusals: string[] = [];
    for (const { pod, write: request } of evictions)
      await write(request).catch((thrown: unknown) => {
        const { code, message } = asRequestError(thrown);
        if (code !== 404) refusals.push(`${pod.metadata.name}: ${message}`);
      });
    if (refusals.length > 0)
      throw new Error(
        `${name} is cordoned, but not empty. Drain it again when the evicted pods are ready elsewhere.\n${refusals.join('\n')}`,
      );
    return { text: `Cordoned ${name} and evicted ${countText(evictions.length, 'pod')}` };
  };
  const text = value ? 'Tried in a copy of the cluster' : error ? 'Not tried' : 'Trying it in a copy of the cluster…';
  return (
    <Confirm
      title={`Drain ${name}`}
      verb="Drain"
      isDestructive
      command={kubectl(undefined, 'drain', name, '--ignore-daemonsets', '--delete-emptydir-data', '--force')}
      trial={{ isPassed: Boolean(value ?? error), text }}
      run={run}
    >
      <p class="muted">
        The node takes no new pods, and its pods are evicted. Data in emptyDir volumes is lost, and pods without an
        owner do not come back.
      </p>
      {value ? (
        <Effects outcome={value} />
      ) : error ? (
        <p class="notice waiting">The effects are unknown: {error.message}</p>
      ) : (
        <Loading />
      )}
    </Confirm>
  );
}
