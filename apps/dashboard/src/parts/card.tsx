import type { ComponentChildren } from 'preact';

interface Props {
  readonly title: string;
  /** Beside the title: a count or a link. */
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A titled part of a page. */
export function Card({ title, aside, children }: Props) {
  return (
    <section class="card">
      <div class="card-head">
        <h2>{title}</h2>
        {aside}
      </div>
      {children}
    </section>
  );
}
