import type { ApiObject } from '@trireme/schema';
import { labelOf } from '@trireme/what-if';

const headings = {
  obstacle: 'Prevents the move',
  refused: 'Would be refused',
  pending: 'Would stay pending',
  address: 'Would lose its address',
  different: 'Would be served differently',
  unknown: 'Not rehearsed',
} as const;

export interface Finding {
  readonly effect: keyof typeof headings;
  /** 'shop/ingress/web' */
  readonly object: string;
  readonly cause: string;
  readonly remedy: string;
}

/** Flags of `setup`, by their names without the dashes. */
export type Flags = Readonly<Record<string, string | undefined>>;

export interface Report {
  readonly objectCount: number;
  /** The given flags, and those that follow from the old cluster. */
  readonly flags: Flags;
  /** The objects that do not move, by the add-on that Trireme replaces. */
  readonly leftOut: Readonly<Record<string, readonly string[]>>;
  readonly findings: readonly Finding[];
}

export function finding(effect: Finding['effect'], object: ApiObject, cause: string, remedy: string): Finding {
  return { effect, object: labelOf(object), cause, remedy };
}

export function formatReport({ objectCount, flags, leftOut, findings }: Report): string {
  const addOns = Object.entries(leftOut).map(([name, objects]) => `${name} (${objects.length})`);
  const settings = Object.entries(flags).map(([name, value]) => `--${name} ${value}`);
  return [
    `${objectCount} objects would move in, with ${settings.join(' ')}`,
    ...(addOns.length > 0 ? [`Left out, because Trireme replaces them: ${addOns.sort().join(', ')}`] : []),
    formatFindings(findings),
    findings.some(({ effect }) => effect === 'obstacle')
      ? 'The cluster cannot move yet.'
      : 'No object prevents the move.',
  ].join('\n');
}

export function formatFindings(findings: readonly Finding[]): string {
  const sections = Object.entries(headings).map(([effect, heading]) => {
    const lines = findings
      .filter((each) => each.effect === effect)
      .map(({ object, cause, remedy }) => `  ${object}: ${cause}\n    ${remedy}.\n`);
    return lines.length > 0 ? `\n${heading}:\n${lines.join('')}` : '';
  });
  return sections.join('');
}
