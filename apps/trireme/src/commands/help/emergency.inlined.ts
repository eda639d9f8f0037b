import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The manual's page as text for a terminal. The bundler runs this module, so an installed program needs no copy of the manual. */
export const emergencyText = readFileSync(join(import.meta.dirname, '../../../../../docs/guides/emergency.md'), 'utf8')
  .replaceAll(/^```console\n(.*?)\n```$/gms, (_, block: string) => block.replaceAll(/^/gm, '    '))
  .replaceAll(/^#+ (.*)$/gm, (_, heading: string) => `${heading}\n${'='.repeat(heading.length)}`)
  .replaceAll(/\[([^\]]+)\]\(([^)#]+)[^)]*\)/g, '$1 (docs/guides/$2)')
  .replaceAll(/\*\*(.+?)\*\*/gs, '$1');
