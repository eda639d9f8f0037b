import type { Pod } from '@trireme/schema/types/core/v1';
import { containerHealth, type Health, isUnreported, type Level, unknownHealth } from '../model/health.ts';

/** Each level has a shape of its own, for those who do not see its colour. */
export const Mark = ({ level }: { readonly level: Level }) => <span class={`mark ${level}`} />;

export function Status({ health }: { readonly health: Health | undefined }) {
  if (!health) return null;
  return (
    <span class={`status ${health.level}`}>
      <Mark level={health.level} />
      <span class="clip">{health.word}</span>
    </span>
  );
}

/** A square for each container. */
export function Containers({ pod }: { readonly pod: Pod }) {
  const levels = (pod.spec?.containers ?? []).map(({ name }) => {
    if (isUnreported(pod)) return { name, ...unknownHealth };
    const status = pod.status?.containerStatuses?.find((each) => each.name === name);
    return { name, ...(status ? containerHealth(status) : { level: 'waiting', word: 'Pending' }) };
  });
  const ready = levels.filter(({ level }) => level === 'ok').length;
  return (
    <span class="squares" role="img" aria-label={`${ready} of ${levels.length} containers ready`}>
      {levels.map(({ name, level, word }) => (
        <span key={name} class={`square-mark ${level}`} title={`${name}: ${word}`} />
      ))}
    </span>
  );
}
