import { getOwn, isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';

type Value = JsonValue | undefined;

/** For other kinds, a client replaces lists as a whole. */
const mergedVersions = ['v1', 'apps/v1', 'batch/v1'];
const handlers = ['httpGet', 'tcpSocket', 'exec', 'grpc', 'sleep'];

/**
 * A client-side apply removes only the fields of the manifest that it applied last. So if a repair replaces a port, the kind of a probe
 * or the source of a variable, the next apply puts its own beside it, which is invalid.
 *
 * Returns the paths of such places, and the manifest with the repaired values there.
 */
export function replacedChoices(
  applied: object,
  repaired: ApiObject,
): { readonly paths: readonly string[]; readonly manifest: JsonObject } {
  const paths: string[] = [];
  const visit = (old: Value, live: Value, path: string): Value => {
    if (isReplaced(old, live, path)) {
      paths.push(path.slice(1));
      return live;
    }
    if (isJsonObject(old) && isJsonObject(live))
      return Object.fromEntries(
        Object.entries(old).map(([key, value]) => [key, visit(value, getOwn(live, key), `${path}.${key}`)]),
      ) as JsonObject;
    if (!Array.isArray(old)) return old;
    const byName = new Map(itemsOf(live).map((item) => [item.name, item]));
    return old.map((item) =>
      isJsonObject(item) && item.name ? visit(item, byName.get(item.name), `${path}[${item.name}]`) : item,
    ) as JsonValue;
  };
  const live = mergedVersions.includes(repaired.apiVersion) ? (repaired as unknown as JsonObject) : undefined;
  return { paths, manifest: visit(applied as JsonObject, live, '') as JsonObject };
}

const itemsOf = (list: Value): readonly JsonObject[] => (Array.isArray(list) ? list.filter(isJsonObject) : []);

function isReplaced(old: Value, live: Value, path: string): boolean {
  if (path.endsWith('.ports')) {
    // Ports merge by number. Their names must differ, and a Service needs names as soon as it has two.
    const numberOf = ({ port, containerPort }: JsonObject): Value => port ?? containerPort;
    const onlyIn = (own: Value, other: Value) =>
      itemsOf(own).filter((port) => !itemsOf(other).map(numberOf).includes(numberOf(port)));
    return onlyIn(old, live).some(({ name }) =>
      onlyIn(live, old).some((added) => path === '.spec.ports' || (name && added.name === name)),
    );
  }
  const [before, after] = [old, live].map((value) => isJsonObject(value) && choiceOf(value, path));
  return Boolean(before && after && before !== after);
}

function choiceOf(value: JsonObject, path: string): Value {
  if (/(Probe|\.postStart|\.preStop)$/.test(path)) return handlers.find((name) => value[name]);
  if (/\.(updateStrategy|seccompProfile|appArmorProfile)$/.test(path)) return value.type;
  if (!/\.env\[[^\]]*\]$/.test(path)) return undefined;
  return isJsonObject(value.valueFrom) ? Object.keys(value.valueFrom)[0] : value.value && 'value';
}
