import { Check, ChevronsUpDown } from 'lucide';
import { formatRoute, parseRoute } from '../model/route.ts';
import { Icon } from '../parts/icon.tsx';
import { Menu } from '../parts/menu.tsx';
import { session } from '../state/cluster.ts';
import { route } from '../state/location.ts';

/** Each cluster has its own address, so a switch loads a new page. Only the view stays. */
export function Clusters() {
  const view = formatRoute({ ...parseRoute(''), view: route.value.view });
  return (
    <Menu label="Switch the cluster" button={<Icon of={ChevronsUpDown} />}>
      {session.value?.clusters?.map(({ name, server, href }) => (
        <a key={href} class="choice" href={`${href ?? ''}${view}`} title={name} aria-current={!href || undefined}>
          <span class="grow">
            <p class="clip">{name}</p>
            <p class="clip faint">{server}</p>
          </span>
          {!href && <Icon of={Check} />}
        </a>
      ))}
    </Menu>
  );
}
