import { signal } from '@preact/signals';
import type { ApiObject } from '@trireme/schema';
import type { ComponentChild } from 'preact';
import { mayDropEdit } from './edits.ts';

/** The one modal dialog. */
export const dialog = signal<ComponentChild>(undefined);

export function showDialog(content: ComponentChild): void {
  if (mayDropEdit('dialog')) dialog.value = content;
}
export const closeDialog = (): void => showDialog(undefined);

export interface Toast {
  readonly text: string;
  readonly isFailure?: boolean;
  readonly undo?: (() => void) | undefined;
}

export const toast = signal<Toast | undefined>(undefined);

/** A warning that stays until the user closes it. */
export const caution = signal<string | undefined>(undefined);

export function showToast(next: Toast): void {
  toast.value = next;
  setTimeout(
    () => {
      if (toast.value === next) toast.value = undefined;
    },
    next.undo || next.isFailure ? 12_000 : 4000,
  );
}

/** A tab of the dock, which stays while the page changes. */
export interface DockTab {
  readonly type: 'shell' | 'logs';
  readonly object: ApiObject;
  readonly container?: string | undefined;
}

export const dock = signal<{
  readonly tabs: readonly (DockTab & { readonly id: number })[];
  readonly active?: number | undefined;
}>({ tabs: [] });

let lastId = 0;

export function openInDock(tab: DockTab): void {
  lastId++;
  dock.value = { tabs: [...dock.value.tabs, { ...tab, id: lastId }], active: lastId };
}
