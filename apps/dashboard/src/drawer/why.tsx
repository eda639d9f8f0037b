import type { Explanation, Finding } from '@trireme/why';
import { mainCause } from '@trireme/why/problems';
import { ArrowRight } from 'lucide';
import type { ComponentChildren } from 'preact';
import { visibleText } from '../model/format.ts';
import { causeTitle } from '../model/problems.ts';
import { byCause } from '../model/summary.ts';
import { Command } from '../parts/command.tsx';
import { Icon } from '../parts/icon.tsx';
import { ObjectLink } from '../parts/object-link.tsx';
import { Mark } from '../parts/status.tsx';

function Step({ finding, isSubject }: { readonly finding: Finding; readonly isSubject?: boolean }) {
  const { object, message, details = [], nodes = [], alike, causes = [] } = finding;
  const refusals = nodes.flatMap((verdict) => ('filter' in verdict ? `${verdict.node}  ${verdict.message}` : []));
  const evidence = [
    ...details,
    ...refusals.slice(0, 6),
    ...(refusals.length > 6 ? [`and ${refusals.length - 6} more nodes`] : []),
  ];
  return (
    <>
      <li class={causes.length === 0 ? 'first-cause' : ''}>
        <span class="muted">{object.kind} </span>
        {isSubject ? (
          <b>{object.name}</b>
        ) : (
          <ObjectLink to={object} class="strong">
            {object.name}
          </ObjectLink>
        )}{' '}
        {visibleText(message)}
        {finding.isGuess && (
          <>
            {' '}
            <span class="pill unknown">a guess</span>
          </>
        )}
        {alike ? <span class="muted"> (and {alike} alike)</span> : null}
        {evidence.length > 0 && <pre>{visibleText(evidence.join('\n'))}</pre>}
      </li>
      {causes.map((cause) => (
        <Step key={`${cause.object.kind}/${cause.object.name}/${cause.message}`} finding={cause} />
      ))}
    </>
  );
}

/** The chain from an object down to its first cause, and the next step. */
export function Why({
  explanation,
  children,
}: {
  readonly explanation: Explanation;
  readonly children: ComponentChildren;
}) {
  // An object that is in order can have doubtful details as its causes.
  const isDoubt = explanation.state === 'ok';
  const level = explanation.state === 'ok' ? 'idle' : explanation.state;
  const cause = (isDoubt && explanation.causes?.find(({ next }) => next)) || mainCause(explanation);
  const { next, command } = cause.next ? cause : explanation;
  return (
    <section class={`why ${level}`}>
      <h3>
        <Mark level={level} />
        {isDoubt ? 'No certain fault' : `${cause.isGuess ? 'Perhaps' : 'Why'}: ${causeTitle(cause)}`}
      </h3>
      <div class="why-body">
        <ol class="chain">
          <Step finding={explanation} isSubject />
        </ol>
        {next && (
          <p class="next">
            <Icon of={ArrowRight} />
            {visibleText(next)}
          </p>
        )}
        {command && <Command text={command} />}
      </div>
      {!isDoubt && children}
    </section>
  );
}

interface UncheckedProps {
  readonly explanation: Explanation | undefined;
  readonly error: Error | undefined;
}

/** The limits of the search for faults. Without them, an object without a cause would look healthy. */
export function Unchecked({ explanation, error }: UncheckedProps) {
  const { unread = [], unchecked = [] } = explanation ?? {};
  const missing = error ? [`this object for faults (${error.message})`] : byCause([...unread, ...unchecked]);
  if (missing.length === 0) return null;
  return (
    <p class="line muted unknowns">
      <Mark level="unknown" />
      Could not check: {visibleText(missing.join('; '))}
    </p>
  );
}
