import type { Done } from '@trireme/programs';

/** The machines on which a guide runs. They are named as in the guide: m1, m2, ... */
export interface GuideMachines {
  /** Runs a line in a shell. */
  run(name: string, command: string): Promise<Done>;
  /** Gives the machine a new disk, and boots it. */
  replaceDisk(name: string): Promise<void>;
}

/** The `console` blocks of a guide, each as its lines. With `heading`, only those of that section. */
export function consoleBlocks(guide: string, heading?: string): readonly (readonly string[])[] {
  const text = heading === undefined ? guide : guide.split(/^## /m).find((each) => each.startsWith(`${heading}\n`));
  if (text === undefined) throw new Error(`the guide has no section "${heading}"`);
  return [...text.matchAll(/^```console\n(.*?)\n```$/gms)].map(([, block = '']) => block.split('\n'));
}

/**
 * Follows lines of `console` blocks: `m1$ COMMAND`, a line that the command before it must print, or `# m1 and m2 lose their disks`.
 * Throws at the first difference. Returns the last output of each line with a command.
 */
export async function followGuide(
  lines: readonly string[],
  machines: GuideMachines,
): Promise<ReadonlyMap<string, string>> {
  const outputs = new Map<string, string>();
  let printed = '';
  let token = '';
  for (const line of lines) {
    const [, name, command] = /^(m\d)\$ (.*)$/.exec(line) ?? [];
    if (name && command) {
      const { code, stdout, stderr } = await machines.run(name, command.replace(/trireme\.(server|agent)\.…/, token));
      if (process.env.TRIREME_VERBOSE) process.stderr.write(`${line}\n${stderr}${stdout}\n`);
      if (code !== 0) throw new Error(`${line}\nended with ${code}:\n${stderr}${stdout}`);
      printed = stdout;
      outputs.set(line, stdout);
      token = (/trireme\.server\.\S+/.exec(stdout) ?? /trireme\.agent\.\S+/.exec(stdout))?.[0] ?? token;
    } else if (/^# .* loses? (its|their) disks?$/.test(line)) {
      await Promise.all(line.match(/\bm\d\b/g)?.map((each) => machines.replaceDisk(each)) ?? []);
    } else if (!patternOf(line).test(printed)) throw new Error(`the guide expects "${line}", but got:\n${printed}`);
  }
  return outputs;
}

/** In a guide, … stands for any text. */
function patternOf(line: string): RegExp {
  return new RegExp(`^${line.replaceAll(/[.|]/g, '\\$&').replaceAll('…', '.*')}$`, 'm');
}
