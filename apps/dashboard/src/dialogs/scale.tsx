import type { ApiObject } from '@trireme/schema';
import type { Scale as ScaleObject } from '@trireme/schema/types/autoscaling/v1';
import { Minus, Plus } from 'lucide';
import { useState } from 'preact/hooks';
import { read } from '../api/request.ts';
import type { Kind } from '../model/kinds.ts';
import { pathOf, scale } from '../model/operations.ts';
import { Failure } from '../parts/empty.tsx';
import { IconButton } from '../parts/icon.tsx';
import { Modal } from '../parts/modal.tsx';
import { useLoad } from '../state/use-load.ts';
import { Review } from './review.tsx';

export function Scale({ kind, object }: { readonly kind: Kind; readonly object: ApiObject }) {
  const { value: before, error } = useLoad('scale', (signal) =>
    read<ScaleObject>(pathOf(kind, object, 'scale'), { signal }),
  );
  const [typed, setTyped] = useState<string>();
  const { name } = object.metadata;
  if (error)
    return (
      <Modal title={`Scale ${name}`}>
        <Failure error={error} />
      </Modal>
    );
  if (!before) return null;
  const from = before.spec?.replicas ?? 0;
  const to = typed ? Number(typed) : from;
  return (
    <Review
      title={`Scale ${name}`}
      verb="Scale"
      done={`Scaled ${name} to ${to}`}
      before={before}
      operation={scale(kind, object, from, to)}
    >
      <div class="line">
        <label for="replicas" class="grow">
          Replicas
        </label>
        <IconButton of={Minus} label="One fewer" isDisabled={to <= 0} onClick={() => setTyped(String(to - 1))} />
        <input
          id="replicas"
          class="number"
          type="number"
          min="0"
          required
          value={typed ?? from}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
        <IconButton of={Plus} label="One more" onClick={() => setTyped(String(to + 1))} />
      </div>
    </Review>
  );
}
