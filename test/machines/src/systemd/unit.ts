import { existsSync, readFileSync } from 'node:fs';

export const unitDirectory = '/etc/systemd/system';

/** The settings of a service that the stand-in acts on (systemd.service(5), systemd.exec(5), systemd.kill(5)). */
export interface Unit {
  readonly command: readonly string[];
  readonly environment: readonly string[];
  readonly environmentFiles: readonly string[];
  readonly after: readonly string[];
  /** It does not start while one of these files exists. */
  readonly barredBy: readonly string[];
  readonly restart: string;
  readonly restartMs: number;
  readonly killMode: string;
  readonly stopMs: number;
  readonly oomScoreAdjust: string;
}

export function parseUnit(text: string): Unit {
  const all = (name: string) => [...text.matchAll(new RegExp(`^${name}=(.*)$`, 'gm'))].map(([, value = '']) => value);
  const last = (name: string, otherwise: string): string => all(name).at(-1) ?? otherwise;
  return {
    command: wordsOf(last('ExecStart', '')).map((word) => word.replaceAll('$$', '$')),
    environment: all('Environment').flatMap(wordsOf),
    environmentFiles: all('EnvironmentFile').map((path) => path.replaceAll('%%', '%')),
    after: all('After').flatMap(wordsOf),
    barredBy: all('ConditionPathExists').flatMap((path) => (path.startsWith('!') ? path.slice(1) : [])),
    restart: last('Restart', 'no'),
    restartMs: Number(last('RestartSec', '0.1')) * 1000,
    killMode: last('KillMode', 'control-group'),
    stopMs: Number(last('TimeoutStopSec', '90')) * 1000,
    oomScoreAdjust: last('OOMScoreAdjust', '0'),
  };
}

/** Reads the files now, as systemd does at each start. Their variables win over those of the unit. */
export function environmentOf({ environment, environmentFiles }: Unit): Readonly<Record<string, string>> {
  const lines = environmentFiles.flatMap((setting) => {
    const file = setting.replace(/^-/, '');
    return setting.startsWith('-') && !existsSync(file) ? [] : readFileSync(file, 'utf8').split('\n');
  });
  const unquoted = lines.map((line) => line.replace(/="(.*)"$/, (_, value) => `=${value.replaceAll(/\\(.)/g, '$1')}`));
  const pairs = [...environment, ...unquoted].map((line) => /^(\w+)=(.*)$/s.exec(line)?.slice(1));
  return Object.fromEntries(pairs.filter((pair) => pair !== undefined));
}

/** The names, each after those of its `After=`. */
export function startOrder(names: readonly string[], units: ReadonlyMap<string, Unit>): readonly string[] {
  const ordered = new Set<string>();
  const visit = (name: string, path: readonly string[]): void => {
    if (!names.includes(name) || path.includes(name)) return;
    for (const earlier of units.get(name)?.after ?? []) visit(earlier, [...path, name]);
    ordered.add(name);
  };
  for (const name of names) visit(name, []);
  return [...ordered];
}

function wordsOf(line: string): readonly string[] {
  const words = line.replaceAll('%%', '%').match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
  return words.map((word) => (word.startsWith('"') ? (JSON.parse(word) as string) : word));
}
