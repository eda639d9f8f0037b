import { Folder } from 'lucide';
import { isTrouble } from '../../model/health.ts';
import { type Row, sortRows } from '../../model/rows.ts';
import { Card } from '../../parts/card.tsx';
import { Icon } from '../../parts/icon.tsx';
import { href, toView } from '../../state/location.ts';

const [mostNamespaces, mostSquares] = [12, 28];

/** A square for each pod that should run. Namespaces with trouble come first. */
export function Namespaces({ pods }: { readonly pods: readonly Row[] }) {
  const groups = [...Map.groupBy(sortRows(pods), ({ namespace }) => namespace)];
  return (
    <Card title="Pods by namespace" aside={<a href={href(toView('pods'))}>All pods</a>}>
      <ul class="lines">
        {groups.slice(0, mostNamespaces).map(([namespace, own]) => (
          <li key={namespace}>
            <a class="object-link slot" href={href({ ...toView('pods'), namespace })}>
              <Icon of={Folder} />
              <span class="clip">{namespace}</span>
            </a>
            <span class="squares grow" aria-hidden="true">
              {own.slice(0, mostSquares).map(({ id, name, health }) => (
                <span key={id} class={`square-mark ${health?.level}`} title={`${name}: ${health?.word}`} />
              ))}
            </span>
            <span class="muted">
              {own.filter(({ health }) => !isTrouble(health)).length} of {own.length} ready
            </span>
          </li>
        ))}
      </ul>
    </Card>
  );
}
