import { fromBase64 } from '@trireme/base';
import type { ContainerEvidence, OddVariable } from '@trireme/telemetry';

/** Evidence that the kubelet sees only in passing, when it starts or probes a container. */
export type ContainerNotes = ReturnType<typeof createContainerNotes>;

export function createContainerNotes() {
  const byPod = new Map<string, Map<string, ContainerEvidence>>();
  return {
    add(uid: string, note: ContainerEvidence): void {
      const own = byPod.get(uid) ?? new Map<string, ContainerEvidence>();
      byPod.set(uid, own.set(note.name, { ...own.get(note.name), ...note }));
    },
    of: (uid: string): readonly ContainerEvidence[] => [...(byPod.get(uid)?.values() ?? [])],
    keepOnly(uids: ReadonlySet<string>): void {
      for (const uid of byPod.keys()) if (!uids.has(uid)) byPod.delete(uid);
    },
  };
}

/** The first words of a page, without its markup. */
export function pageText(page: string): string {
  return page
    .slice(0, 2000)
    .replace(/<(style|head)\b.*?(<\/\1>|$)|<[^<>]*>/gis, ' ')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, 200);
}

const maxOddVariables = 10;
/** Longer values are files or documents. */
const maxValueLength = 500;

export function oddVariables(variables: ReadonlyMap<string, string>): readonly OddVariable[] {
  return [...variables]
    .flatMap(([name, value]) => {
      const flaw = value.length <= maxValueLength && flawOf(value);
      return flaw ? { name, flaw } : [];
    })
    .slice(0, maxOddVariables);
}

function flawOf(value: string): OddVariable['flaw'] | undefined {
  if (/^\S+\r?[\r\n]$/.test(value)) return 'newline';
  if (/^( +\S+ *|\S+ +)$/.test(value)) return 'space';
  if (/^(["'])[^"']+\1$/.test(value)) return 'quotes';
  if (/^\S*(\$\([A-Z_]\w+\)|\$\{[A-Z_]\w+\})\S*$|(^|[:/@])\$[A-Z][A-Z_]{2,}($|[:/@])/.test(value)) return 'unexpanded';
  const [, password = ''] = /^[\w+:]+:\/\/[^:/@]*:(?!\d+[/?,])([^,]*)@[\w.-]+(?:[:/?]|$)/.exec(value) ?? [];
  if (/[@/?# ]|%(?![\da-f]{2})/i.test(password)) return 'url-password';
  const decoded = String.fromCharCode(...(fromBase64(value) ?? []));
  return /^[\w!#$%&*+./:=@-]{5,}\n?$/.test(decoded) ? 'base64' : undefined;
}
