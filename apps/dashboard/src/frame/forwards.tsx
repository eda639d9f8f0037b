import { Cable } from 'lucide';
import { asRequestError, readHost, writeHost } from '../api/request.ts';
import { visibleText } from '../model/format.ts';
import { Failure } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { Modal } from '../parts/modal.tsx';
import { nowMs, refreshes } from '../state/cluster.ts';
import { showDialog, showToast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';

interface Forward {
  readonly title: string;
  readonly namespace: string;
  readonly localPort: number;
  readonly problem?: string;
}

const useForwards = (version: number) =>
  useLoad('forwards', (signal) => readHost<readonly Forward[]>('./forwards', { signal }), version);

function stop({ localPort }: Forward): void {
  writeHost(`./forwards/${localPort}`, { method: 'DELETE' }).then(
    () => refreshes.value++,
    (error: unknown) => showToast({ text: asRequestError(error).message, isFailure: true }),
  );
}

export function ForwardList() {
  const { value, error } = useForwards(nowMs.value + refreshes.value);
  return (
    <Modal title="Forwarded ports">
      <div class="modal-body">
        {error && <Failure error={error} />}
        <ul class="boxed" hidden={!value}>
          {value?.length === 0 && <li class="muted">No port is forwarded.</li>}
          {value?.map((forward) => (
            <li key={forward.localPort} class="rows">
              <div class="line">
                {/* The pod's page must learn neither the dashboard's path nor its window. */}
                <a
                  class="link"
                  href={`${/:8?443$/.test(forward.title) ? 'https' : 'http'}://127.0.0.1:${forward.localPort}/`}
                  target="_blank"
                  rel="noopener noreferrer"
                >
                  127.0.0.1:{forward.localPort}
                </a>
                <span class="muted grow">
                  {forward.title} in {forward.namespace}
                </span>
                <button type="button" class="button" onClick={() => stop(forward)}>
                  Stop
                </button>
              </div>
              {forward.problem && (
                <p class="notice failing">The last connection failed: {visibleText(forward.problem)}</p>
              )}
            </li>
          ))}
        </ul>
        <p class="muted">They stay open until you stop them or end the command trireme dashboard.</p>
      </div>
    </Modal>
  );
}

/** Is shown while the host forwards a port of this cluster. */
export function ForwardsButton() {
  const count = useForwards(refreshes.value).value?.length;
  if (!count) return null;
  return (
    <button type="button" class="button" onClick={() => showDialog(<ForwardList />)}>
      <Icon of={Cable} />
      {count} <span class="label">forwarded</span>
    </button>
  );
}
