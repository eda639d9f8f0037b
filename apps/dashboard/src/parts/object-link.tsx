import type { releaseType } from '@trireme/helm-releases';
import type { ComponentChildren } from 'preact';
import { kinds, targetOfName } from '../state/cluster.ts';
import { href, toObject, toRelease } from '../state/location.ts';
import { can } from '../state/rights.ts';
import { KindIcon } from './kind-icon.tsx';
import { Name } from './text.tsx';

interface Props {
  readonly to: Parameters<typeof targetOfName>[0];
  readonly class?: string;
  readonly children?: ComponentChildren;
}

/** Opens an object in the drawer. Plain text if the user may not see that kind. */
export function ObjectLink({ to, class: className = 'object-link', children }: Props) {
  const target = targetOfName(to);
  const content = children ?? (
    <>
      <KindIcon kind={to.kind} />
      <Name text={to.name ?? ''} />
    </>
  );
  // Importing the value would add its whole file to the first download.
  if (to.apiVersion === ('helm.sh/v3' satisfies typeof releaseType.apiVersion))
    return (
      <a class={className} href={href(toRelease({ namespace: to.namespace ?? '', name: to.name ?? '' }))}>
        {content}
      </a>
    );
  if (!target || !can('list', kinds.value.get(target.kind), { namespace: target.namespace }))
    return <span class={className}>{content}</span>;
  return (
    <a class={className} href={href(toObject(target))} title={to.kind}>
      {content}
    </a>
  );
}
