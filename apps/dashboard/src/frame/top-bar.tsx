import {
  Check,
  ChevronDown,
  CircleUser,
  Folder,
  Keyboard,
  LogOut,
  Menu as MenuIcon,
  Monitor,
  Moon,
  Plus,
  Search,
  Sun,
} from 'lucide';
import { useState } from 'preact/hooks';
import { write, writeHost } from '../api/request.ts';
import { showCreate, showKeys, showPalette } from '../dialogs/show.tsx';
import { Icon, IconButton } from '../parts/icon.tsx';
import { lazy } from '../parts/lazy.tsx';
import { Menu } from '../parts/menu.tsx';
import { kinds, session } from '../state/cluster.ts';
import { atMs, go, namespace, route } from '../state/location.ts';
import { theme } from '../state/preferences.ts';
import { can } from '../state/rights.ts';
import { useLists } from '../state/use-lists.ts';
import { useLoad } from '../state/use-load.ts';

const ForwardsButton = lazy(async () => (await import('./forwards.tsx')).ForwardsButton);

function NamespaceChoices() {
  const [typed, setTyped] = useState('');
  const { rows, forbidden } = useLists(['namespaces']);
  const known =
    forbidden.length > 0
      ? [typed.trim() || session.value?.namespace || 'default']
      : rows.map(({ name }) => name).sort();
  const names = [...(typed ? [] : ['']), ...known.filter((name) => name.includes(typed.trim()))];
  return (
    <>
      <input
        aria-label="Find a namespace"
        placeholder={forbidden.length > 0 ? 'Type a namespace' : 'Find a namespace'}
        ref={(input) =>
          void (typed || setTimeout(() => input?.matches(':popover-open:not(:focus-within) *') && input.focus()))
        }
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        onKeyUp={({ key, currentTarget }) =>
          key === 'Enter' && typed && currentTarget.parentElement?.querySelector('button')?.click()
        }
      />
      {names.slice(0, 200).map((name) => (
        <button type="button" key={name} onClick={() => go({ namespace: name })}>
          <span class="clip">{name || 'All namespaces'}</span>
          {name === namespace.value && <Icon of={Check} />}
        </button>
      ))}
    </>
  );
}

async function readUser(): Promise<string | undefined> {
  const apiVersion = 'authentication.k8s.io/v1';
  const { status } = await write<{ status: { userInfo: { username?: string } } }>({
    method: 'POST',
    path: `/apis/${apiVersion}/selfsubjectreviews`,
    body: { apiVersion, kind: 'SelfSubjectReview' },
  });
  return status.userInfo.username;
}

const themes = [
  ['system', 'As the system', Monitor],
  ['light', 'Light', Sun],
  ['dark', 'Dark', Moon],
] as const;

function UserMenu() {
  const { value: user } = useLoad('user', readUser);
  const signOut = (): void => void writeHost('./logout', { method: 'POST' }).finally(() => location.reload());
  return (
    <Menu label="User and settings" button={<Icon of={CircleUser} />}>
      <p class="clip">{user}</p>
      {themes.map(([name, label, icon]) => (
        <button
          type="button"
          key={name}
          onClick={() => {
            theme.value = name;
          }}
        >
          <Icon of={icon} />
          <span class="clip">{label}</span>
          {theme.value === name && <Icon of={Check} />}
        </button>
      ))}
      <hr />
      <button type="button" onClick={showKeys}>
        <Icon of={Keyboard} />
        Keys
      </button>
      {session.value?.login !== 'none' && (
        <button type="button" onClick={signOut}>
          <Icon of={LogOut} />
          Sign out
        </button>
      )}
    </Menu>
  );
}

export function TopBar({ onToggleNavigation }: { readonly onToggleNavigation: () => void }) {
  const kind = kinds.value.get(route.value.view) ?? kinds.value.get('deployments.apps');
  const mayCreate = atMs.value === undefined && can('create', kind, { namespace: namespace.value });
  return (
    <header class="top-bar">
      <span class="narrow-only">
        <IconButton of={MenuIcon} label="Show the pages" onClick={onToggleNavigation} />
      </span>
      <Menu
        label={`Namespace: ${namespace.value || 'All namespaces'}`}
        class="button quiet picker"
        button={
          <>
            <Icon of={Folder} />
            <span class="clip">{namespace.value || 'All namespaces'}</span>
            <Icon of={ChevronDown} />
          </>
        }
      >
        <NamespaceChoices />
      </Menu>
      <button type="button" class="search" onClick={showPalette}>
        <Icon of={Search} />
        <span class="label">Search or command</span>
        <kbd class="wide-only">{/Mac|iPhone/.test(navigator.userAgent) ? '⌘' : 'Ctrl'} K</kbd>
      </button>
      <div class="end">
        {session.value?.login === 'none' && <ForwardsButton />}
        {mayCreate && (
          <button type="button" class="button" onClick={showCreate}>
            <Icon of={Plus} />
            <span class="label">Create</span>
          </button>
        )}
        <UserMenu />
      </div>
    </header>
  );
}
