import type { JsonObject } from '@trireme/base';
import { type BlamedWrite, reverted } from '@trireme/blame';
import { revertWrite } from '@trireme/blame/host';
import { resourcePath } from '@trireme/client/paths';
import { pathAt } from '@trireme/history-client/wire';
import type { ApiObject } from '@trireme/schema';
import { read } from '../api/request.ts';
import { ports } from '../api/transport.ts';
import { apiVersionOf, type Kind } from '../model/kinds.ts';
import { replace } from '../model/operations.ts';
import { Failure } from '../parts/empty.tsx';
import { Modal } from '../parts/modal.tsx';
import { useLoad } from '../state/use-load.ts';
import { Review } from './review.tsx';
import { Several } from './several.tsx';
import { Undelete } from './show-undelete.tsx';

interface Props {
  readonly kind: Kind;
  readonly write: BlamedWrite;
  readonly command: string;
}

function SetBack({ kind, write, command }: Props) {
  const path = resourcePath(kind, write.namespace, write.name);
  const { value, error } = useLoad('versions', async () => {
    const at = (atRevision: number) => read<JsonObject>(pathAt(path, { atRevision }));
    const [before, after] = await Promise.all([at(write.revision - 1), at(write.revision)]);
    const current = await read<ApiObject & JsonObject>(path);
    return { current, next: reverted(before, after, current) as unknown as ApiObject };
  });
  const title = `Revert the write to ${write.name}`;
  if (error)
    return (
      <Modal title={title}>
        <Failure error={error} />
      </Modal>
    );
  if (!value) return null;
  return (
    <Review
      title={title}
      verb="Revert"
      done={`Reverted the write to ${write.name}`}
      note="The fields of this write are set back. Later changes of other fields stay."
      before={value.current}
      operation={{ ...replace(kind, value.current, value.next, value.current), command }}
      perform={() => revertWrite(ports, write)}
    />
  );
}

/** Undoes one write: it undeletes a deleted object, deletes a created one, or sets changed fields back. */
export function Revert(props: Props) {
  const { kind, write } = props;
  const { name, namespace, uid } = write;
  if (write.type === 'updated') return <SetBack {...props} />;
  if (write.type === 'deleted') return <Undelete kind={kind} target={{ name, namespace }} />;
  const object = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: { name, namespace, uid } };
  return <Several action="delete" kind={kind} objects={[object]} />;
}
