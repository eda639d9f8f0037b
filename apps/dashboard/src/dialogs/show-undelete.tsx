import type { Kind } from '../model/kinds.ts';
import type { Target } from '../model/route.ts';
import { lazy } from '../parts/lazy.tsx';
import { showDialog } from '../state/overlays.ts';

/** Loaded late, because it brings the whole typed client. */
export const Undelete = lazy(async () => (await import('./undelete.tsx')).Undelete);

export const showUndelete = (kind: Kind, target: Omit<Target, 'kind'>): void =>
  showDialog(<Undelete kind={kind} target={target} />);
