import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { writeFileDurably } from '@trireme/adapter-system';
import { readUserConfiguration, readUserText } from '@trireme/adapter-terminal';
import { isJsonObject, type JsonObject, type JsonValue } from '@trireme/base';
import { isK3sConfig, type K3sNote, presetsOf, settingsWithKey, translateK3sConfig } from '@trireme/settings';
import { type Document, isMap, parseDocument } from 'yaml';
import type { ServicePart } from './unit-file.ts';

export const defaultConfigFile = '/etc/trireme/config.yaml';

/** A value as it was written: `1.10`, `010` and `off` stay text, and only the flag's parser gives them a meaning. */
export type ConfigValue = string | readonly string[] | Readonly<Record<string, string>>;

/** `shared` is the top level of the file. */
export type ConfigSection = ServicePart | 'shared';

export interface ConfigEntry {
  readonly section: ConfigSection;
  /** The name of a flag, without its dashes. */
  readonly key: string;
  readonly value: ConfigValue;
}

/** The machine's configuration file: values for the flags of `server` and `agent`. */
export interface Config {
  /** An absolute path. */
  readonly file: string;
  readonly entries: readonly ConfigEntry[];
  /** For a file of k3s: what became of its keys. */
  readonly k3sNotes?: readonly K3sNote[];
}

/** Throws 'bad-config' with the file and the cause. A missing file has no entries. A file of k3s is translated. */
export function readConfig(path: string): Config {
  const file = resolve(path);
  if (!existsSync(file)) return { file, entries: [] };
  const content = contentOf(file) || {};
  const isOfK3s = isJsonObject(content) && (isK3sConfig(content) || file.endsWith('/rancher/k3s/config.yaml'));
  const additions = isOfK3s ? additionsTo(file) : [];
  return readUserConfiguration(file, 'bad-config', () => {
    if (!isOfK3s) return { file, entries: entriesOf('shared', content) };
    // k3s has no maps. These are sections and values that `setup` or the user has added.
    const { maps = [], flat = [] } = Object.groupBy(Object.entries(content), ([, value]) =>
      isJsonObject(value) ? 'maps' : 'flat',
    );
    const { values, notes } = translateK3sConfig(Object.fromEntries(flat), ...additions);
    return { file, entries: entriesOf('shared', { ...values, ...Object.fromEntries(maps) }), k3sNotes: notes };
  });
}

function contentOf(file: string): JsonValue {
  return readUserConfiguration(file, 'bad-config', () => {
    const document = documentOf(file);
    const [error] = document.errors;
    if (error) throw new Error(error.message.split('\n')[0]?.replace(/:$/, ''));
    return document.toJS();
  });
}

/** k3s also reads the files in `config.yaml.d`. */
function additionsTo(file: string): readonly JsonObject[] {
  const names = existsSync(`${file}.d`) ? readdirSync(`${file}.d`).filter((name) => /\.ya?ml$/i.test(name)) : [];
  return names
    .sort()
    .map((name) => contentOf(`${file}.d/${name}`))
    .filter(isJsonObject);
}

/**
 * The entries for one part, those of its own section last. At the top level, `pod-cidr` is the range of the whole cluster, and so
 * not for the agent.
 */
export function entriesFor(part: ServicePart, entries: readonly ConfigEntry[]): readonly ConfigEntry[] {
  const own = entries.filter(({ section }) => section === part);
  const isForPart = (key: string): boolean =>
    !own.some((entry) => entry.key === key) && !(part === 'agent' && key === 'pod-cidr');
  return [...entries.filter(({ section, key }) => section === 'shared' && isForPart(key)), ...own];
}

/** The entries after `changes`. A change at the top level also replaces the key in the sections, where it would win. */
export function withChanges(entries: readonly ConfigEntry[], changes: readonly ConfigEntry[]): readonly ConfigEntry[] {
  return changes.reduce((all, change) => [...all.filter((entry) => !replaces(change, entry)), change], entries);
}

function replaces(change: ConfigEntry, { section, key }: ConfigEntry): boolean {
  const isSame = change.key === key || settingsWithKey(key).some((each) => settingsWithKey(change.key).includes(each));
  return isSame && (change.section === section || entriesFor(section as ServicePart, [change]).length > 0);
}

/** Makes the file have these entries, and keeps its comments and its order. Only root may read it. A file of k3s is set aside. */
export function writeConfig({ file, entries }: Config): void {
  const stored = readConfig(file);
  if (stored.k3sNotes) writeFileDurably(`${file}.k3s`, readUserText(file), 0o600);
  const [before, document] = stored.k3sNotes ? [[], documentOf()] : [stored.entries, documentOf(file)];
  const pathOf = ({ section, key }: ConfigEntry) => (section === 'shared' ? [key] : [section, key]);
  const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
  const removed = before.filter((old) => !entries.some((entry) => same(pathOf(entry), pathOf(old))));
  const changed = entries.filter(
    (entry) => !before.some((old) => same(pathOf(entry), pathOf(old)) && same(old.value, entry.value)),
  );
  if (existsSync(file) && !stored.k3sNotes && removed.length + changed.length === 0) return;
  for (const entry of removed) document.deleteIn(pathOf(entry));
  for (const entry of changed) {
    if (!isMap(document.contents)) document.contents = document.createNode({});
    if (entry.section !== 'shared' && !isMap(document.get(entry.section)))
      document.set(entry.section, document.createNode({}));
    document.setIn(pathOf(entry), document.createNode(entry.value));
  }
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileDurably(file, document.contents ? document.toString({ lineWidth: 0 }) : heading, 0o600);
}

const heading = '# The flags of trireme server and trireme agent. After a change, run: trireme setup\n';

function documentOf(file?: string): Document {
  return parseDocument(file && existsSync(file) ? readUserText(file) : heading, {
    schema: 'failsafe',
    logLevel: 'error',
  });
}

function entriesOf(section: ConfigSection, content: unknown): readonly ConfigEntry[] {
  if (content === null || content === '') return [];
  if (typeof content !== 'object' || Array.isArray(content)) {
    const place = section === 'shared' ? 'the file' : `the section "${section}"`;
    const hint = section === 'server' ? '. The address of a member to join has the key "join"' : '';
    throw new Error(`${place} must have lines like "log-level: debug"${hint}`);
  }
  return Object.entries(content).flatMap(([key, value]): readonly ConfigEntry[] => {
    if (section === 'shared' && (key === 'server' || key === 'agent')) return entriesOf(key, value);
    const parts = typeof value === 'object' && value !== null ? Object.values(value) : [value];
    if (parts.every((part) => typeof part === 'string')) return [{ section, key, value }];
    throw new Error(`"${key}" must be a value, a list of values, or lines like "name: value"`);
  });
}

/** The data directory of this machine's server or agent: that of the configuration file if it can be read, otherwise the default. */
export function dataDirectoryOf(part: ServicePart): string {
  return configuredPath(part, 'data-dir') ?? presetsOf(part).dataDir;
}

/** The path that the machine's configuration file gives to a flag. Undefined also if the file cannot be read. */
export function configuredPath(part: ServicePart, flag: string): string | undefined {
  try {
    const value = entriesFor(part, readConfig(defaultConfigFile).entries).find(({ key }) => key === flag)?.value;
    return typeof value === 'string' ? resolve(dirname(defaultConfigFile), value) : undefined;
  } catch {
    return undefined;
  }
}
