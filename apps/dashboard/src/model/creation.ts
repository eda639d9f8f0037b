import { readNewObjects } from '@trireme/manifests';
import type { ApiObject } from '@trireme/schema';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Kind, kindOfType } from './kinds.ts';

export interface Step {
  readonly kind: Kind;
  readonly object: ApiObject;
  /** 'ConfigMap shop/settings' */
  readonly title: string;
  /** The titles of objects that must exist first. A dry run does not make them. */
  readonly needs: readonly string[];
}

const definitionKind = 'CustomResourceDefinition';
const firstKinds = ['Namespace', definitionKind, 'ServiceAccount'];

function definedBy({ metadata, spec }: CustomResourceDefinition): readonly [string, Kind] {
  const { name: key } = metadata;
  const names = { key, group: spec?.group, resource: spec?.names?.plural, kind: spec?.names?.kind };
  return [
    key,
    { ...names, version: '', namespaced: spec?.scope === 'Namespaced', verbs: [], shortNames: [], isScalable: false },
  ];
}

/** The objects of a text, after those that they need. Throws with the place of a fault. */
export function stepsOf(text: string, served: ReadonlyMap<string, Kind>, defaultNamespace: string): readonly Step[] {
  const objects = readNewObjects(text);
  if (objects.length === 0) throw new Error('Type, paste or open at least one object.');
  const definitions = objects.filter(({ kind }) => kind === definitionKind) as CustomResourceDefinition[];
  const kinds = new Map([...definitions.map(definedBy), ...served]);
  const rank = ({ kind }: ApiObject): number => [...firstKinds, kind].indexOf(kind);
  const titles = new Set<string>();
  return objects
    .toSorted((a, b) => rank(a) - rank(b))
    .map((object) => {
      const kind = kindOfType(kinds, object);
      if (!kind) throw new Error(`This cluster has no kind ${object.kind} in ${object.apiVersion}.`);
      // The output of `kubectl get` has these fields, and the server refuses some of them.
      const { uid, resourceVersion, creationTimestamp, generation, managedFields, ...metadata } = object.metadata;
      const namespace = kind.namespaced ? (metadata.namespace ?? defaultNamespace) : undefined;
      const title = `${kind.kind} ${namespace ? `${namespace}/` : ''}${metadata.name || `${metadata.generateName}…`}`;
      if (metadata.name && titles.has(`${kind.group} ${title}`)) throw new Error(`${title} appears twice.`);
      titles.add(`${kind.group} ${title}`);
      return {
        kind: { ...kind, version: object.apiVersion.split('/').at(-1) ?? '' },
        object: { ...object, metadata: { ...metadata, namespace } },
        title,
        needs: [
          `Namespace ${namespace}`,
          `${definitionKind} ${kind.key}`,
          `ServiceAccount ${namespace}/${(object as Pod).spec?.serviceAccountName}`,
        ],
      };
    });
}
