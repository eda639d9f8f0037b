import { effect, type Signal, signal } from '@preact/signals';

/** A signal that the browser keeps. Without storage, it lasts as long as the page. */
function stored<T>(name: string, initial: T): Signal<T> {
  const value = signal(initial);
  try {
    value.value = JSON.parse(localStorage.getItem(`trireme.${name}`) ?? 'null') ?? initial;
    effect(() => localStorage.setItem(`trireme.${name}`, JSON.stringify(value.value)));
  } catch {
    // The browser forbids storage.
  }
  return value;
}

export const theme = stored<'system' | 'light' | 'dark'>('theme', 'system');
/** For each kind, the labels of the columns that the user has shown or hidden. */
export const chosenColumns = stored<Readonly<Record<string, Readonly<Record<string, boolean>>>>>('columns', {});

effect(() => {
  document.documentElement.dataset.theme = theme.value;
});
