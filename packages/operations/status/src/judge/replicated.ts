import { minuteMs } from '@trireme/base';
import type { ReplicatedStatus } from '../replicated-status.ts';
import { type Check, findingsOf, namesOf } from './finding.ts';

const findings = findingsOf('claim');
const creationMs = 5 * minuteMs;
/** One dead node can affect hundreds of volumes. */
const mostExplained = 5;

export const checkReplicated: Check = ({ replicated = [] }, nowMs) => {
  const levelOf = ({ state, createdAtMs }: ReplicatedStatus) => {
    if (state === 'unavailable') return 'error';
    return state === 'creating' && nowMs - createdAtMs < creationMs ? 'note' : 'warning';
  };
  const troubled = replicated.filter(({ problem }) => problem);
  return [...Map.groupBy(troubled, levelOf)].flatMap(([level, all]) => {
    const rest = all.slice(mostExplained);
    return [
      ...all
        .slice(0, mostExplained)
        .map(({ name, problem }) => `The replicated volume ${name} ${problem?.text}. ${problem?.remedy}`),
      ...(rest.length > 0 ? [`These lack good copies too: ${namesOf(rest)}. See trireme volume list`] : []),
    ].flatMap((message) => findings[level](message.replaceAll('trireme volume ', './trireme volume ')));
  });
};

export const checkStrayCopies: Check = ({ nodes }) =>
  nodes.flatMap(({ name, strayCopies = [] }) =>
    strayCopies.length === 0
      ? []
      : findings.warning(
          `The node ${name} has copies of replicated volumes that the cluster does not know: ${namesOf(strayCopies.map((path) => ({ name: path })))}. After a restore of the cluster, they may have the only data of a claim. Copy what you need from data.img, or from the logical volume with the directory's name. Then delete the directory and such logical volumes, and restart the agent.`,
        ),
  );
