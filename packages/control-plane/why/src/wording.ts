import { type Labels, selectorOfLabels } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';

/** 'a, b, c and 4 more', or 'none'. */
export function listed(names: readonly string[], most = 5): string {
  const shown = names.slice(0, most).join(', ') || 'none';
  return names.length > most ? `${shown} and ${names.length - most} more` : shown;
}

export function listedNames(objects: readonly ApiObject[]): string {
  return listed(objects.map(({ metadata }) => metadata.name));
}

/** 'pod/web'. */
export function titleOf(object: ApiObject | { readonly kind: string; readonly name: string }): string {
  return `${object.kind.toLowerCase()}/${'metadata' in object ? object.metadata.name : object.name}`;
}

/** 'app=web,tier=front'. */
export function labelsText(labels: Labels | undefined): string {
  return selectorOfLabels(labels).toString();
}

/** The non-empty texts, trimmed, for the details of a finding. */
export function present(...texts: readonly (string | false | undefined)[]): readonly string[] {
  return texts.flatMap((text) => (text ? [text.trim()] : []));
}

/** A kubectl command in the object's namespace. Arguments come from objects that other users wrote, so they are quoted. */
export function kubectl({ metadata }: ApiObject, verb: string, ...args: readonly string[]): string {
  const words = [...args, ...(metadata.namespace ? ['-n', metadata.namespace] : [])];
  const quoted = words.map((word) => (/^[\w./:=,@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`));
  return ['kubectl', verb, ...quoted].join(' ');
}

/** A kubectl command on the object itself. */
export function kubectlOn(object: ApiObject, verb: string, ...args: readonly string[]): string {
  // Custom kinds of different groups can have the same name.
  const [group = ''] = object.apiVersion.split('/');
  const kind = `${object.kind.toLowerCase()}${group.includes('.') ? `.${group}` : ''}`;
  return kubectl(object, verb, `${kind}/${object.metadata.name}`, ...args);
}
