import type { ApiObject } from '@trireme/schema';
import { readFileDocuments } from '@trireme/schema/yaml';
import { useState } from 'preact/hooks';
import { asRequestError, write } from '../api/request.ts';
import { pause } from '../api/stream.ts';
import { exampleOf } from '../model/examples.ts';
import { countText } from '../model/format.ts';
import { kindOfType, targetOf } from '../model/kinds.ts';
import { create, kubectl } from '../model/operations.ts';
import { Editor } from '../parts/editor.tsx';
import { kinds, session } from '../state/cluster.ts';
import { go, namespace, route, toObject } from '../state/location.ts';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm } from './confirm.tsx';

function stepsOf(text: string, defaultNamespace: string) {
  const documents = readFileDocuments(text);
  if (documents.length === 0) throw new Error('Type or paste at least one object.');
  return documents.map(({ value, place, explain }) => {
    const object = value as unknown as ApiObject;
    if (typeof object?.apiVersion !== 'string' || !object.kind || !object.metadata)
      throw new Error(`${place}: ${explain('an object needs apiVersion, kind and metadata')}`);
    const kind = kindOfType(kinds.value, object);
    if (!kind) throw new Error(`${place}: this cluster has no kind ${object.kind} in ${object.apiVersion}`);
    return {
      kind,
      object,
      place,
      write: create({ ...kind, version: object.apiVersion.split('/').at(-1) ?? '' }, object, defaultNamespace),
    };
  });
}

async function tryAll(text: string, defaultNamespace: string): Promise<void> {
  const steps = stepsOf(text, defaultNamespace);
  const newNamespaces = steps.filter(({ kind }) => kind.key === 'namespaces').map(({ object }) => object.metadata.name);
  // A dry run makes no namespace, so the objects in a new one cannot be tried.
  for (const { write: request, place } of steps.filter(
    ({ object }) => !newNamespaces.includes(object.metadata.namespace ?? ''),
  ))
    await write(request, true).catch((error: unknown) => {
      throw new Error(`${place}: ${asRequestError(error).message}`);
    });
}

export function Create() {
  const [text, setText] = useState(() => exampleOf(kinds.value.get(route.value.view)));
  const defaultNamespace = namespace.value || session.value?.namespace || 'default';
  const { value } = useLoad(
    'dry run',
    async () => {
      await pause(300);
      return {
        text,
        problem: await tryAll(text, defaultNamespace).then(
          () => undefined,
          (error: Error) => error.message,
        ),
      };
    },
    text,
  );
  const run = async (): Promise<Toast> => {
    const steps = stepsOf(text, defaultNamespace);
    for (const [at, step] of steps.entries()) {
      const made = await write<ApiObject>(step.write).catch((error: unknown) => {
        throw new Error(
          `${step.place}: ${asRequestError(error).message}${at > 0 ? ` (the ${countText(at, 'object')} before it exist now)` : ''}`,
        );
      });
      if (at === 0) go(toObject(targetOf(step.kind, made)));
    }
    return { text: `Created ${countText(steps.length, 'object')}` };
  };
  return (
    <Confirm
      title={`Create in ${defaultNamespace}`}
      verb="Create"
      command={kubectl(defaultNamespace, 'create', '-f', 'FILE')}
      trial={{ isPassed: value?.text === text && !value.problem, problem: value?.problem }}
      run={run}
    >
      <Editor text={text} label="YAML of the new objects" onChange={setText} />
    </Confirm>
  );
}
