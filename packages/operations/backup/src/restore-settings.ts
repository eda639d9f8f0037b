import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Config, type ConfigEntry, readConfig, withChanges, writeConfig } from '@trireme/adapter-installation';
import { timeInName } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import type { MemberSettings, SettingsFile } from '@trireme/server';
import { settingsWithKey } from '@trireme/settings';

/** The changes that give a machine the saved settings: what the saved file had, and the flags that the server ran with. */
export function restoredEntries(saved: readonly ConfigEntry[], flags: MemberSettings['flags']): readonly ConfigEntry[] {
  const ofFlags = Object.entries(flags).map(
    ([key, value]): ConfigEntry => ({
      section: 'server',
      key,
      value: typeof value === 'object' ? value : String(value),
    }),
  );
  // The flags have absolute paths, and win over the file. So does the section of the server.
  const same = (a: ConfigEntry, b: ConfigEntry): boolean => a.key === b.key && String(a.value) === String(b.value);
  const kept = saved.filter(({ key }) => !settingsWithKey(key).some(({ backup }) => backup === 'never'));
  return [...kept, ...ofFlags.filter((flag) => !kept.some((entry) => entry.section !== 'agent' && same(entry, flag)))];
}

/** Puts files and flags back, so that the server starts without flags. Returns a line for each change. */
export function restoreSettings(
  { files, flags, configFile }: MemberSettings,
  config: Config,
  nowMs: number,
): readonly string[] {
  const saved = files.find(({ path }) => path === configFile);
  const changes = restoredEntries(saved ? entriesIn(saved) : [], flags);
  const lines = restoreFiles(
    files.filter((file) => file !== saved),
    nowMs,
  );
  if (changes.length === 0) return lines;
  try {
    writeConfig({ ...config, entries: withChanges(config.entries, changes) });
  } catch (cause) {
    throw new CodedError('cannot-write', `write the settings: ${messageOf(cause)}. Give another file with --config`, {
      cause,
    });
  }
  return [...lines, `The settings are in ${config.file}.`];
}

function entriesIn({ base64 }: SettingsFile): readonly ConfigEntry[] {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-config-'));
  try {
    writeFileSync(join(directory, 'config.yaml'), base64, 'base64');
    return readConfig(join(directory, 'config.yaml')).entries;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Puts the files of the settings back at their paths. A file with other content is kept beside it. Returns a line for each change. */
function restoreFiles(files: readonly SettingsFile[], nowMs: number): readonly string[] {
  return files.flatMap(({ path, base64 }) => {
    const bytes = Buffer.from(base64, 'base64');
    try {
      const present = existsSync(path) ? readFileSync(path) : undefined;
      if (present?.equals(bytes)) return [];
      const kept = `${path}.before-restore-${timeInName(nowMs)}`;
      if (present) writeFileSync(kept, present, { mode: 0o600, flush: true });
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, bytes, { mode: 0o600, flush: true });
      return [`Restored ${path}.${present ? ` The former one is kept as ${kept}.` : ''}`];
    } catch (cause) {
      throw new CodedError('cannot-write', `restore the file ${path} of the settings: ${messageOf(cause)}`, { cause });
    }
  });
}
