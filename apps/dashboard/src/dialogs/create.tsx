import { decodeText } from '@trireme/base';
import { FolderOpen } from 'lucide';
import { useRef, useState } from 'preact/hooks';
import { type Planned, perform, planSteps } from '../api/creation.ts';
import { asRequestError } from '../api/request.ts';
import { pause } from '../api/stream.ts';
import { stepsOf } from '../model/creation.ts';
import { exampleOf } from '../model/examples.ts';
import { countText, visibleText } from '../model/format.ts';
import { targetOf } from '../model/kinds.ts';
import { kubectl } from '../model/operations.ts';
import { withoutSecrets } from '../model/secrets.ts';
import { Difference } from '../parts/difference.tsx';
import { Editor } from '../parts/editor.tsx';
import { Icon } from '../parts/icon.tsx';
import { kinds, session } from '../state/cluster.ts';
import { go, namespace, route, toObject } from '../state/location.ts';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm } from './confirm.tsx';

const actionTexts = {
  create: 'new',
  untried: 'new, without a dry run',
  keep: 'exists, and stays',
  update: 'is updated',
};
const largestFileBytes = 16 * 2 ** 20;

async function textOf(file: File): Promise<string> {
  if (file.size > largestFileBytes) throw new Error(`${file.name} has more than 16 MiB. Use kubectl for it.`);
  return decodeText(new Uint8Array(await file.arrayBuffer()));
}

function OpenFiles({ onOpen }: { readonly onOpen: (texts: Promise<readonly string[]>) => void }) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <button type="button" class="button" onClick={() => input.current?.click()}>
        <Icon of={FolderOpen} />
        Open files
      </button>
      <input
        ref={input}
        type="file"
        accept=".yaml,.yml,.json"
        multiple
        hidden
        // The dialog would take this event for its own, and close.
        onCancel={(event) => event.stopPropagation()}
        onChange={({ currentTarget }) => {
          onOpen(Promise.all([...(currentTarget.files ?? [])].map(textOf)));
          currentTarget.value = '';
        }}
      />
    </>
  );
}

function Plan({ plan }: { readonly plan: readonly Planned[] }) {
  if (plan.length <= 1 && plan.every(({ action }) => action === 'create')) return null;
  return (
    <ul class="boxed">
      {plan.map(({ title, action, before, after }) => (
        <li key={title} class="rows">
          <div class="line">
            <span class="grow">{visibleText(title)}</span>
            <span class="muted">{actionTexts[action]}</span>
          </div>
          {before && after && <Difference before={withoutSecrets(before)} after={withoutSecrets(after, before)} />}
        </li>
      ))}
    </ul>
  );
}

async function performAll(steps: readonly Planned[]): Promise<Toast> {
  for (const [at, step] of steps.entries()) {
    const made = await perform(step).catch((error: unknown) => {
      throw new Error(`Stopped after ${countText(at, 'object')}. ${step.title}: ${asRequestError(error).message}`);
    });
    if (at === 0) go(toObject(targetOf(step.kind, made)));
  }
  const updated = steps.filter(({ action }) => action === 'update').length;
  return { text: `Created ${countText(steps.length - updated, 'object')}${updated ? `, updated ${updated}` : ''}` };
}

export function Create() {
  const [example] = useState(() => exampleOf(kinds.value.get(route.value.view)));
  // Each change of it starts a new dry run. `openings` starts a new editor.
  const [input, setInput] = useState({ text: example, updates: false, openings: 0, failure: '' });
  const change = (next: Partial<typeof input>): void => setInput((last) => ({ ...last, failure: '', ...next }));
  const fail = (error: unknown): void => change({ failure: asRequestError(error).message });
  const defaultNamespace = namespace.value || session.value?.namespace || 'default';
  const { value } = useLoad(
    defaultNamespace,
    async (): Promise<{ input: object; plan?: readonly Planned[]; problem?: string }> => {
      await pause(300);
      try {
        return { input, plan: await planSteps(stepsOf(input.text, kinds.value, defaultNamespace), input.updates) };
      } catch (error) {
        return { input, problem: asRequestError(error).message };
      }
    },
    input,
  );
  const tried = value?.input === input ? value : undefined;
  const plan = value?.plan ?? [];
  const steps = plan.filter(({ action }) => action !== 'keep');
  const append = (texts: readonly string[]): void => {
    const all = [...(input.text === example ? [] : [input.text]), ...texts];
    change({ text: all.map((each) => each.replace(/\n?$/, '\n')).join('---\n'), openings: input.openings + 1 });
  };
  const run = (): Promise<Toast> =>
    performAll(steps).catch((failure: unknown) => {
      fail(failure);
      throw failure;
    });
  return (
    <Confirm
      title={`Create in ${defaultNamespace}`}
      verb={input.updates ? 'Apply' : 'Create'}
      command={kubectl(defaultNamespace, input.updates ? 'apply' : 'create', '-f', 'FILE')}
      trial={{
        isPassed: tried !== undefined && steps.length > 0,
        problem: input.failure || tried?.problem,
        ...(tried?.plan && steps.length === 0 && { text: 'All of them exist' }),
      }}
      run={run}
    >
      <div class="line">
        <OpenFiles onOpen={(texts) => void texts.then(append, fail)} />
        <span class="spacer" />
        <label class="line">
          <input type="checkbox" onChange={({ currentTarget }) => change({ updates: currentTarget.checked })} />
          Update objects that exist
        </label>
      </div>
      <Editor
        key={input.openings}
        text={input.text}
        original={example}
        label="YAML of the new objects"
        onChange={(text) => change({ text })}
      />
      <Plan plan={plan} />
    </Confirm>
  );
}
