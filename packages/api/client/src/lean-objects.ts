import { PendingMap, sharedValueOf, shareValue } from '@trireme/base';
import { type ApiObject, parseExactJson } from '@trireme/schema';
import type { Pod } from '@trireme/schema/types/core/v1';

/** Decodes the objects of lists and watches. */
export interface ObjectDecoder {
  item<T extends ApiObject>(object: T): T;
  /** Parses one line of a watch. */
  event(line: string): unknown;
}

/** Two watches of pods share their objects while one is less than this many events behind the other. */
const recentLines = 512;

/**
 * Decodes objects for informers that hold all pods of a cluster. They lose their managed fields, which an update without them leaves
 * as they are, unless they are of the kinds `withManagers`. The pods of one template share their labels, owners and spec, and
 * clients with the same decoder share the pods of their events. So no reader may change an object.
 */
export function createLeanDecoder(withManagers: readonly string[]): ObjectDecoder {
  const unclaimed = new PendingMap<number, { readonly line: string; readonly event: unknown }>();
  const item = <T extends ApiObject>(object: T): T => {
    if (!object.metadata || withManagers.includes(object.kind)) return object;
    const { managedFields: _managers, ...metadata } = object.metadata;
    const lean = { ...object, metadata };
    if (object.kind === 'Pod' && object.apiVersion === 'v1') shareTemplate(lean as ApiObject as Pod);
    return lean;
  };
  const parse = (line: string): unknown => {
    const event = parseExactJson(line) as unknown as { readonly object?: ApiObject } | null;
    return event?.object ? { ...event, object: item(event.object) } : event;
  };
  return {
    item,
    event(line) {
      const revision = Number(podEvent.exec(line)?.[1]);
      if (!revision) return parse(line);
      const known = unclaimed.get(revision);
      if (known?.line === line && unclaimed.delete(revision)) return known.event;
      const event = parseKnownPod(line) ?? parse(line);
      if (unclaimed.size >= recentLines) for (const key of unclaimed.keys()) unclaimed.delete(key);
      unclaimed.set(revision, { line, event });
      return event;
    },
  };
}

const podEvent = /^\{"type":"[A-Z]+","object":\{"kind":"Pod","apiVersion":"v1","metadata":\{"resourceVersion":"(\d+)"/;

/** Changes a pod that was just decoded. */
function shareTemplate(pod: { spec: Pod['spec']; readonly metadata: object }, template?: object): void {
  const metadata = pod.metadata as Record<string, object | undefined>;
  if (metadata.labels) metadata.labels = shareValue(metadata.labels);
  if (metadata.annotations) metadata.annotations = shareValue(metadata.annotations);
  if (metadata.ownerReferences) metadata.ownerReferences = shareValue(metadata.ownerReferences);
  // A bookmark has no spec.
  if (!pod.spec) return;
  const { nodeName, ...own } = pod.spec;
  const spec = (template ?? shareValue(own)) as Pod['spec'];
  pod.spec = nodeName === undefined ? spec : { ...spec, nodeName };
}

const marks = { managers: ',"managedFields":[{', spec: '},"spec":', node: ',"nodeName":"', status: '},"status":{' };

/**
 * Parses only the third of a pod that is neither managed fields nor a known template. Undefined if it has another template, or another
 * order of fields. The marks contain quotes, so they cannot stand in a string.
 */
function parseKnownPod(line: string): unknown {
  const managersAt = line.indexOf(marks.managers);
  const managersEnd = line.indexOf('}]', managersAt) + 2;
  const specAt = line.indexOf(marks.spec, managersEnd) + marks.spec.length;
  const specEnd = line.lastIndexOf(marks.status);
  if (managersAt < 0 || managersEnd < managersAt || specAt < managersEnd || specEnd < specAt) return undefined;
  const lastField = line.lastIndexOf(',', specEnd);
  const isBound = line.startsWith(marks.node, lastField);
  const template = sharedValueOf(`${line.slice(specAt, isBound ? lastField : specEnd)}}`);
  if (!template) return undefined;
  const rest = `${line.slice(0, managersAt)}${line.slice(managersEnd, specAt)}{${line.slice(isBound ? lastField + 1 : specEnd)}`;
  try {
    const event = parseExactJson(rest) as unknown as { readonly object: Pod };
    shareTemplate(event.object, template);
    return event;
  } catch {
    // The name of a managed field contains '}]'.
    return undefined;
  }
}
