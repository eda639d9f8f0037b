import type { Kind } from '../model/kinds.ts';
import type { Row } from '../model/rows.ts';
import { lazy } from '../parts/lazy.tsx';
import { showDialog } from '../state/overlays.ts';

const Palette = lazy(async () => (await import('./palette.tsx')).Palette);
const Keys = lazy(async () => (await import('./keys.tsx')).Keys);
const Create = lazy(async () => (await import('./create.tsx')).Create);
const Resilience = lazy(async () => (await import('./resilience.tsx')).Resilience);
const Several = lazy(async () => (await import('./several.tsx')).Several);

// These dialogs open from the first view, and their code is loaded on first use.
export const showPalette = (): void => showDialog(<Palette />);
export const showKeys = (): void => showDialog(<Keys />);
export const showCreate = (): void => showDialog(<Create />);
export const showResilience = (): void => showDialog(<Resilience />);
export const showSeveral = (action: 'delete' | 'restart', kind: Kind, rows: readonly Row[]): void =>
  showDialog(<Several action={action} kind={kind} objects={rows.map(({ object }) => object)} />);
