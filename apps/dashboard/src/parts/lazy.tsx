import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { showToast } from '../state/overlays.ts';

let styles: Promise<unknown> | undefined;

/** The page names the file that `later.css` has become. */
function loadStyles(): Promise<unknown> {
  const href = document.querySelector<HTMLMetaElement>('meta[name=later-styles]')?.content;
  return new Promise((onload, onerror) =>
    document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href, onload, onerror })),
  );
}

/** A component whose code is loaded when it is first drawn. */
export function lazy<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  const loaded = signal<ComponentType<Props> | undefined>(undefined);
  let isRequested = false;
  const request = async (): Promise<void> => {
    isRequested = true;
    try {
      styles ??= loadStyles();
      [loaded.value] = await Promise.all([load(), styles]);
    } catch {
      showToast({ text: 'A part of the dashboard could not be loaded. Reload the page.', isFailure: true });
    }
  };
  return (props) => {
    if (!isRequested) void request();
    const Component = loaded.value;
    return Component ? <Component {...props} /> : null;
  };
}
