import type { Pod } from '@trireme/schema/types/core/v1';
import { useState } from 'preact/hooks';
import { debug, nameSuffix } from '../model/pod-operations.ts';
import { kinds } from '../state/cluster.ts';
import { atMs } from '../state/location.ts';
import { openInDock } from '../state/overlays.ts';
import { can } from '../state/rights.ts';
import { Review } from './review.tsx';

/** A WebSocket starts as a GET, and newer servers ask for `create` too. */
export const mayConnect = ({ metadata: { namespace, name } }: Pod, subresource: 'exec' | 'attach'): boolean =>
  ['get', 'create'].every((verb) => can(verb, kinds.value.get('pods'), { namespace, name, subresource }));

export function mayDebug(pod: Pod): boolean | undefined {
  const { namespace, name } = pod.metadata;
  const scope = { namespace, name, subresource: 'ephemeralcontainers' };
  return atMs.value === undefined && can('patch', kinds.value.get('pods'), scope) && mayConnect(pod, 'attach');
}

/** Adds a container with tools to a pod, and opens its shell. */
export function Debug({ pod, container }: { readonly pod: Pod; readonly container?: string }) {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const running = [...containerStatuses, ...initContainerStatuses].filter(({ state }) => state?.running);
  const [name] = useState(() => `debugger-${nameSuffix(Math.random())}`);
  const [image, setImage] = useState('busybox:1.36');
  const [target, setTarget] = useState((running.find((each) => each.name === container) ?? running[0])?.name ?? '');
  return (
    <Review
      title={`Debug ${pod.metadata.name}`}
      verb="Start"
      done={`Added the container ${name}`}
      before={pod}
      operation={debug(pod, { name, image: image.trim(), target })}
      note="The container shares the pod's network. It ends when you exit its shell, and stays listed as long as the pod exists."
      onDone={() => openInDock({ type: 'shell', object: pod, container: name })}
    >
      <div class="form">
        <label for="image">Image</label>
        <input id="image" required value={image} onInput={({ currentTarget }) => setImage(currentTarget.value)} />
        <label for="target">Sees the processes of</label>
        <select id="target" value={target} onChange={({ currentTarget }) => setTarget(currentTarget.value)}>
          {running.map((each) => (
            <option key={each.name}>{each.name}</option>
          ))}
          <option value="">No other container</option>
        </select>
      </div>
    </Review>
  );
}
