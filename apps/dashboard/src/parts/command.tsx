import { Check, Copy } from 'lucide';
import { useState } from 'preact/hooks';
import { visibleText } from '../model/format.ts';
import { withFlags } from '../model/with-flags.ts';
import { session } from '../state/cluster.ts';
import { IconButton } from './icon.tsx';

/** After a switch, a command without flags would reach another cluster than the page shows. */
export function Command({ text: plain }: { readonly text: string }) {
  const text = withFlags(plain, session.value?.flags ?? []);
  const [copied, setCopied] = useState<string>();
  const copy = (): void =>
    void navigator.clipboard?.writeText(text).then(
      () => setCopied(text),
      () => {},
    );
  return (
    <div class="command">
      <code>{visibleText(text)}</code>
      <IconButton of={copied === text ? Check : Copy} label="Copy the command" onClick={copy} />
    </div>
  );
}
