import type { SettingValues } from '@trireme/membership';
import { keyOf, type Setting, settingsOf } from '@trireme/settings';

const ofServer = new Map(settingsOf('server').map((setting) => [setting.name, setting]));
const namesWith = (scope: Setting['scope']): readonly string[] =>
  [...ofServer.values()].filter((setting) => setting.scope === scope).map(({ name }) => name);

/** Settings that the first start of a cluster fixes for ever, by their names in `ServerOptions`. */
export const fixedSettings = namesWith('fixed');
/** Settings that must agree and can be changed. */
export const changeableSettings = namesWith('shared');

/** Stands for any path. Each server has its own copy of a file, and edits reach the copies one by one, so contents are not compared. */
export const anyFile = 'FILE';

/** The values of these settings among a server's options. */
export function settingsIn(options: object, names: readonly string[]): SettingValues {
  const entries = Object.entries(options).filter(([name, value]) => names.includes(name) && value !== undefined);
  const isFile = (name: string, value: unknown) => ofServer.get(name)?.isPath && String(value).startsWith('/');
  return Object.fromEntries(entries.map(([name, value]) => [name, isFile(name, value) ? anyFile : value]));
}

/** The names whose values differ in effect. A missing value is the default. */
export function differing(a: SettingValues, b: SettingValues, names: readonly string[]): readonly string[] {
  return names.filter((name) => textOf(a, name) !== textOf(b, name));
}

/** '--ingress is off here and not set in the cluster' */
export function describeDifferences(own: SettingValues, cluster: SettingValues, names: readonly string[]): string {
  const shown = (values: SettingValues, name: string): string => {
    const value = values[name];
    return value === undefined ? 'not set' : value === true ? 'set' : value === anyFile ? 'a file' : String(value);
  };
  return names
    .map((name) => `--${keyOf(name)} is ${shown(own, name)} here and ${shown(cluster, name)} in the cluster`)
    .join('; ');
}

function textOf(values: SettingValues, name: string): string {
  const setting = ofServer.get(name);
  const text = String(values[name] ?? setting?.default ?? '');
  return setting?.unordered ? [...new Set(text.split(',').map((each) => each.trim()))].sort().join() : text;
}
