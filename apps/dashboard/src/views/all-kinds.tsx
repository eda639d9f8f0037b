import { isCustom, titleOf } from '../model/kinds.ts';
import { Card } from '../parts/card.tsx';
import { KindIcon } from '../parts/kind-icon.tsx';
import { kinds } from '../state/cluster.ts';
import { href, namespace, toView } from '../state/location.ts';
import { can } from '../state/rights.ts';

/** Every kind that the user may list, by API group. Custom resources come first. */
export function AllKinds() {
  const allowed = [...kinds.value.values()].filter((kind) => can('list', kind, { namespace: namespace.value }));
  const groups = Map.groupBy(
    allowed.sort((a, b) => Number(isCustom(b)) - Number(isCustom(a))),
    ({ group }) => group || 'core',
  );
  return (
    <div class="page">
      <div class="line">
        <h1>All kinds</h1>
        <span class="count">{allowed.length}</span>
      </div>
      <div class="masonry">
        {[...groups].map(([group, own]) => (
          <Card key={group} title={group} aside={<span class="faint">{own[0]?.version}</span>}>
            <div class="kind-links">
              {own.map((kind) => (
                <a key={kind.key} class="object-link" href={href(toView(kind.key))}>
                  <KindIcon kind={kind.kind} />
                  <span class="clip grow">{titleOf(kind)}</span>
                  <span class="faint">{kind.shortNames[0]}</span>
                </a>
              ))}
            </div>
          </Card>
        ))}
      </div>
    </div>
  );
}
