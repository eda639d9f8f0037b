import { isFault, type Problem } from '@trireme/why/problems';
import { ArrowRight, ChevronRight } from 'lucide';
import type { ClusterStatus } from '../../model/control-plane.ts';
import { visibleText } from '../../model/format.ts';
import { causeTitle, logLineOf } from '../../model/problems.ts';
import { Icon } from '../../parts/icon.tsx';
import { KindIcon } from '../../parts/kind-icon.tsx';
import { ObjectLink } from '../../parts/object-link.tsx';
import { Mark } from '../../parts/status.tsx';
import { href, toView } from '../../state/location.ts';

const [mostProblems, mostAffected] = [50, 5];

interface Props {
  readonly problems: readonly Problem[];
  /** Errors and warnings about the control plane. */
  readonly alarms: ClusterStatus['findings'];
}

function Alarm({ level: given, topic, message }: Props['alarms'][number]) {
  const level = given === 'error' ? 'failing' : 'waiting';
  return (
    <li class={`problem ${level}`}>
      <Mark level={level} />
      <div>
        <a class="problem-title" href={href(toView('control-plane'))}>
          <b>Control plane</b>
          <span class={`pill ${level}`}>{topic}</span>
        </a>
        <p>{message}</p>
      </div>
      <Icon of={ChevronRight} />
    </li>
  );
}

export function ProblemList({ problems, alarms }: Props) {
  return (
    <ul class="problems">
      {problems.slice(0, mostProblems).map((problem) => {
        const { key, cause, affected } = problem;
        const logLine = logLineOf(problem);
        const main = affected[0]?.object ?? cause.object;
        const level = isFault(problem) ? 'failing' : 'waiting';
        return (
          <li key={key} class={`problem ${level}`}>
            <Mark level={level} />
            <div>
              <ObjectLink to={main} class="problem-title">
                <b>{main.name}</b>
                <span class={`pill ${level}`}>{causeTitle(cause)}</span>
                {cause.isGuess && <span class="pill unknown">a guess</span>}
                <span class="faint clip">
                  {main.kind}
                  {main.namespace && ` in ${main.namespace}`}
                </span>
              </ObjectLink>
              <p>
                {cause.object.kind} {cause.object.name} {visibleText(cause.message)}
              </p>
              {logLine && <p class="log-quote">{visibleText(logLine)}</p>}
              {cause.next && !(logLine && cause.reason === 'Crashed') && (
                <p class="next">
                  <Icon of={ArrowRight} />
                  {visibleText(cause.next)}
                </p>
              )}
              {affected.length > 1 && (
                <p class="affected">
                  <span class="faint">Also affects</span>
                  {affected.slice(1, mostAffected).map(({ object }) => (
                    <ObjectLink
                      key={`${object.kind}/${object.namespace}/${object.name}`}
                      to={object}
                      class="chip object-link"
                    >
                      <KindIcon kind={object.kind} />
                      <span class="muted">{object.kind}</span>
                      {object.name}
                    </ObjectLink>
                  ))}
                  {affected.length > mostAffected && (
                    <span class="faint">and {affected.length - mostAffected} more</span>
                  )}
                </p>
              )}
            </div>
            <Icon of={ChevronRight} />
          </li>
        );
      })}
      {problems.length > mostProblems && (
        <li class="card-foot faint">
          and {problems.length - mostProblems} more. Choose a namespace, or run <code>trireme why -A</code>
        </li>
      )}
      {alarms.map((alarm) => (
        <Alarm key={alarm.message} {...alarm} />
      ))}
    </ul>
  );
}
