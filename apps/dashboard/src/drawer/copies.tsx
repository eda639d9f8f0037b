import { type CopyHealth, replicaHealth } from '@trireme/rules/volumes';
import type { ApiObject } from '@trireme/schema';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { visibleText } from '../model/format.ts';
import type { Level } from '../model/health.ts';
import { ObjectLink } from '../parts/object-link.tsx';
import { Mark } from '../parts/status.tsx';
import { useLists } from '../state/use-lists.ts';
import { Section } from './section.tsx';

const levels: Partial<Record<CopyHealth['state'], Level>> = {
  good: 'ok',
  outdated: 'failing',
  failed: 'failing',
  missing: 'failing',
};

/** The copies of a replicated volume, for the volume or its claim. Nothing if the user may not list volumes and nodes. */
export function Copies({ object }: { readonly object: ApiObject }) {
  const name =
    object.kind === 'PersistentVolume' ? object.metadata.name : (object as PersistentVolumeClaim).spec?.volumeName;
  const [volume] = useLists(name ? ['persistentvolumes'] : [], { fieldSelector: `metadata.name=${name}` }).rows;
  const nodes = useLists(['nodes']).rows.map((row) => row.object as Node);
  const health = volume && nodes.length > 0 && replicaHealth(volume.object as PersistentVolume, nodes);
  if (!health || health.copies.length === 0) return null;
  return (
    <Section title="Copies" aside={<span class="muted">{health.goodCopies} of 2 good</span>}>
      <ul class="boxed">
        {health.copies.map(({ node, state, text }) => (
          <li key={node}>
            <div class="line">
              <Mark level={levels[state] ?? 'waiting'} />
              <ObjectLink to={{ apiVersion: 'v1', kind: 'Node', name: node }} />
              <span class="muted grow">{visibleText(text)}</span>
            </div>
          </li>
        ))}
      </ul>
    </Section>
  );
}
