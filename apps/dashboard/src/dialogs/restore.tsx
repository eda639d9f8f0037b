import type { ApiObject } from '@trireme/schema';
import { read } from '../api/request.ts';
import { momentText } from '../model/format.ts';
import { type Kind, targetOf } from '../model/kinds.ts';
import { pathOf, revert } from '../model/operations.ts';
import { Failure } from '../parts/empty.tsx';
import { Modal } from '../parts/modal.tsx';
import { serverNowMs } from '../state/cluster.ts';
import { go } from '../state/location.ts';
import { useLoad } from '../state/use-load.ts';
import { Review } from './review.tsx';
import { Undelete } from './show-undelete.tsx';

/** Makes an object again what it was at a past moment, or brings it back if it is gone. */
export function Restore({
  kind,
  object,
  atMs,
}: {
  readonly kind: Kind;
  readonly object: ApiObject;
  readonly atMs: number;
}) {
  const path = pathOf(kind, object);
  const { value, error } = useLoad('versions', () =>
    Promise.all([read<ApiObject>(path), read<ApiObject>(path, { atMs })]),
  );
  const title = `Restore ${object.metadata.name}`;
  if (error?.code === 404) return <Undelete kind={kind} target={targetOf(kind, object)} />;
  if (error)
    return (
      <Modal title={title}>
        <Failure error={error} />
      </Modal>
    );
  if (!value) return null;
  const [current, former] = value;
  const note = `It becomes what it was at ${momentText(atMs, serverNowMs())}. The data of volumes does not return.`;
  return (
    <Review
      title={title}
      verb="Restore"
      done={`Restored ${object.metadata.name}`}
      note={note}
      before={current}
      operation={revert(kind, current, former, atMs)}
      onDone={() => go({ atMs: undefined })}
    />
  );
}
