import { signal } from '@preact/signals';

/** Whether the editor in each place has text that is not saved. */
export const edits = { drawer: signal(false), dialog: signal(false) };

/** Asks the user if there is such text. The browser's own question blocks, so the caller can still refuse to leave. */
export function mayDropEdit(place: keyof typeof edits): boolean {
  if (edits[place].peek() && !confirm('Discard your edit? It has not been applied.')) return false;
  edits[place].value = false;
  return true;
}

addEventListener('beforeunload', (event) => {
  if (edits.drawer.peek() || edits.dialog.peek()) event.preventDefault();
});
