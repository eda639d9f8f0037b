import type { ApiObject } from '@trireme/schema';
import { formatYaml, readFileDocuments } from '@trireme/schema/yaml';
import { Eye, EyeOff, Pencil } from 'lucide';
import { useState } from 'preact/hooks';
import { asRequestError } from '../api/request.ts';
import { Review } from '../dialogs/review.tsx';
import type { Kind } from '../model/kinds.ts';
import { replace } from '../model/operations.ts';
import { isSecret, withoutSecrets } from '../model/secrets.ts';
import { Editor } from '../parts/editor.tsx';
import { Icon } from '../parts/icon.tsx';
import { edits } from '../state/edits.ts';
import { go } from '../state/location.ts';
import { showDialog } from '../state/overlays.ts';

const textOf = ({ metadata: { managedFields: _, ...metadata }, ...rest }: ApiObject): string =>
  formatYaml({ ...rest, metadata } as unknown as Parameters<typeof formatYaml>[0]);

/** Edits the object as it was when editing began, so the server notices a change by somebody else. */
function Edit({ kind, object }: { readonly kind: Kind; readonly object: ApiObject }) {
  const [original] = useState(object);
  const [text, setText] = useState(() => textOf(original));
  const [problem, setProblem] = useState<string>();
  const end = (): void => go({ tab: 'yaml' }, 'replace');
  const review = (): void => {
    try {
      const documents = readFileDocuments(text);
      const edited = documents[0]?.value as unknown as ApiObject | undefined;
      const { name, namespace } = original.metadata;
      if (
        documents.length !== 1 ||
        edited?.metadata?.name !== name ||
        edited?.metadata?.namespace !== namespace ||
        !edited
      )
        throw new Error(
          `The text must be one object that keeps the name "${name}" and its namespace. Use Create for another object.`,
        );
      setProblem(undefined);
      showDialog(
        <Review
          title={`Change ${name}`}
          verb="Apply"
          done={`Changed ${name}`}
          before={original}
          operation={replace(kind, original, edited, object)}
          onDone={() => {
            edits.drawer.value = false;
            end();
          }}
        />,
      );
    } catch (error) {
      setProblem(asRequestError(error).message);
    }
  };
  return (
    <div class="fill">
      <div class="tools">
        <span class="muted grow">Nothing changes before you have seen the difference.</span>
        <button type="button" class="button" onClick={end}>
          Cancel
        </button>
        <button type="button" class="button primary" onClick={review}>
          Review
        </button>
      </div>
      {problem && (
        <p class="banner failing" role="alert">
          {problem}
        </p>
      )}
      <Editor text={text} label="YAML" onChange={setText} />
    </div>
  );
}

interface Props {
  readonly kind: Kind;
  readonly object: ApiObject;
  readonly mayEdit: boolean;
  readonly isEditing: boolean;
}

export function Yaml({ kind, object, mayEdit, isEditing }: Props) {
  const [isRevealed, setRevealed] = useState(false);
  const isMasked = isSecret(object) && !isRevealed;
  if (isEditing && mayEdit && !isMasked) return <Edit kind={kind} object={object} />;
  return (
    <div class="fill">
      <div class="tools">
        <span class="muted grow">
          {isMasked ? 'Values are masked.' : `${object.apiVersion}, without managedFields`}
        </span>
        {isSecret(object) && (
          <button type="button" class="button" onClick={() => setRevealed(!isRevealed)}>
            <Icon of={isRevealed ? EyeOff : Eye} />
            {isRevealed ? 'Mask' : 'Reveal'}
          </button>
        )}
        {mayEdit && !isMasked && (
          <button type="button" class="button" onClick={() => go({ tab: 'edit' }, 'replace')}>
            <Icon of={Pencil} />
            Edit
          </button>
        )}
      </div>
      <Editor text={textOf(isMasked ? withoutSecrets(object) : object)} label="YAML" />
    </div>
  );
}
