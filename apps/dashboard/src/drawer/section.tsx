import type { ComponentChildren } from 'preact';

interface Props {
  readonly title: string;
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Section({ title, aside, children }: Props) {
  return (
    <section>
      <div class="section-head">
        <h3>{title}</h3>
        <span class="spacer" />
        {aside}
      </div>
      {children}
    </section>
  );
}
