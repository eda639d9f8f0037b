import type { ApiObject } from '@trireme/schema';
import { Undo2 } from 'lucide';
import { useState } from 'preact/hooks';
import { spanText } from '../model/format.ts';
import type { Kind } from '../model/kinds.ts';
import { revisionsOf, rollBack } from '../model/operations.ts';
import { podsOf } from '../model/pods-of.ts';
import { Empty, Failure } from '../parts/empty.tsx';
import { Modal } from '../parts/modal.tsx';
import { serverNowMs } from '../state/cluster.ts';
import { useList } from '../state/use-lists.ts';
import { Review } from './review.tsx';

interface Props {
  readonly kind: Kind;
  /** ReplicaSets or ControllerRevisions. */
  readonly revisionKind: Kind | undefined;
  readonly object: ApiObject;
}

export function RollBack({ kind, revisionKind, object }: Props) {
  const { namespace, name } = object.metadata;
  const { rows, isLoading, error } = useList(revisionKind, { namespace, labelSelector: podsOf(object)?.labelSelector });
  const [chosen, setChosen] = useState<number>();
  const earlier = revisionsOf(
    object,
    rows.map((row) => row.object),
  ).slice(1);
  const revision = earlier.find(({ number }) => number === chosen) ?? earlier[0];
  const title = `Roll back ${name}`;
  if (isLoading) return null;
  if (!revision)
    return (
      <Modal title={title}>
        {error ? (
          <Failure error={error} />
        ) : (
          <Empty icon={Undo2} title="There is no earlier revision" text="Its pod template has never changed." />
        )}
      </Modal>
    );
  return (
    <Review
      title={title}
      verb="Roll back"
      done={`Rolled ${name} back to revision ${revision.number}`}
      before={object}
      operation={rollBack(kind, object, revision)}
    >
      <label class="line">
        <span class="muted">To</span>
        <select
          class="grow"
          value={revision.number}
          onChange={({ currentTarget }) => setChosen(Number(currentTarget.value))}
        >
          {earlier.map(({ number, createdMs, template }) => (
            <option key={number} value={number}>
              {`Revision ${number} · ${template.spec?.containers.map(({ image }) => image).join(', ')} · ${spanText(serverNowMs() - createdMs)} old`}
            </option>
          ))}
        </select>
      </label>
    </Review>
  );
}
