import type { Item, Library } from './read-library.ts';

/**
 * The public names of a library as text. A heading lists the entry points that share one source. Each line below it is an
 * export with its members: `type WaitOptions: intervalMs timeoutMs`.
 */
export function exportList(api: Library): string {
  const sections = [...Map.groupBy(api.sources, ([, source]) => source).values()].map((group) => {
    const entryPoints = group.map(([name]) => name);
    return [`# ${entryPoints.join(' ')}`, ...api.exportsOf(entryPoints[0] ?? '').map(exportLine)].join('\n');
  });
  return `${sections.join('\n\n')}\n`;
}

function exportLine({ name, isValue, members }: Item): string {
  const names = members().map((member) => member.name);
  return `${isValue ? 'value' : 'type'} ${name}${names.length > 0 ? `: ${names.sort().join(' ')}` : ''}`;
}

/** The exports and members of the list `released` that the list `current` lacks. */
export function missingExports(released: string, current: string): readonly string[] {
  const present = new Set(namesIn(current));
  return namesIn(released).filter((name) => !present.has(name));
}

function namesIn(list: string): readonly string[] {
  return list.split(/^# /m).flatMap((section) => {
    const [heading = '', ...lines] = section.trim().split('\n');
    const names = lines.flatMap((line) => {
      const [kind, name, ...members] = line.split(/:? /);
      return [name, ...(kind === 'value' ? [`${name} as a value`] : []), ...members.map((each) => `${name}.${each}`)];
    });
    return heading.split(' ').flatMap((entryPoint) => names.map((name) => `${entryPoint}: ${name}`));
  });
}
