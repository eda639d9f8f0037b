import type { ApiObject } from '@trireme/schema';
import { useMemo } from 'preact/hooks';
import { healthOf, severity } from '../model/health.ts';
import { type Relation, relationsOf } from '../model/relations.ts';
import { KindIcon } from '../parts/kind-icon.tsx';
import { ObjectLink } from '../parts/object-link.tsx';
import { Status } from '../parts/status.tsx';
import { Name } from '../parts/text.tsx';
import { useLists } from '../state/use-lists.ts';
import { workloadKinds } from '../state/use-overview.ts';
import { Section } from './section.tsx';

const related = [
  ...workloadKinds,
  'replicasets.apps',
  'pods',
  'services',
  'persistentvolumeclaims',
  'ingresses.networking.k8s.io',
  'httproutes.gateway.networking.k8s.io',
];
const mostSiblings = 12;

function Tree({ relations, subject }: { readonly relations: readonly Relation[]; readonly subject: ApiObject }) {
  // An object that is only named has no status.
  const judged = relations.map((each) => ({
    ...each,
    health: 'status' in each.object ? healthOf(each.object) : undefined,
  }));
  const ordered = judged.sort((a, b) => severity[a.health?.level ?? 'ok'] - severity[b.health?.level ?? 'ok']);
  return (
    <ul>
      {ordered.slice(0, mostSiblings).map(({ object, children, health }) => (
        <li key={`${object.kind}/${object.metadata.name}`}>
          <div class={`tree-line ${object === subject ? 'subject' : ''}`}>
            <ObjectLink to={{ ...object, ...object.metadata }}>
              <KindIcon kind={object.kind} />
              <Name text={object.metadata.name ?? ''} />
            </ObjectLink>
            <span class="faint grow clip">{object.kind}</span>
            <Status health={health} />
          </div>
          {children.length > 0 && <Tree relations={children} subject={subject} />}
        </li>
      ))}
      {ordered.length > mostSiblings && <li class="faint">and {ordered.length - mostSiblings} more</li>}
    </ul>
  );
}

/** From routes and Services down to pods and claims. For a node, its pods. */
export function Relations({ object }: { readonly object: ApiObject }) {
  const { namespace, name } = object.metadata;
  const isNode = object.kind === 'Node';
  const { rows, error, forbidden } = useLists(
    isNode ? ['pods'] : namespace ? related : [],
    isNode ? { fieldSelector: `spec.nodeName=${name}` } : { namespace },
  );
  const relations = useMemo(() => {
    const others = rows.map((row) => row.object);
    return isNode ? others.map((pod) => ({ object: pod, children: [] })) : relationsOf(object, others);
  }, [rows, object, isNode]);
  const gap =
    error?.message ?? (forbidden[0] && `you may not list ${forbidden.map(({ resource }) => resource).join(', ')}`);
  if (!gap && (isNode ? relations.length === 0 : relations.every(({ children }) => children.length === 0))) return null;
  return (
    <Section title={isNode ? 'Pods' : 'Relations'}>
      <div class="tree">
        <Tree relations={relations} subject={object} />
        {gap && <p class="faint unknowns">Perhaps incomplete: {gap}</p>}
      </div>
    </Section>
  );
}
