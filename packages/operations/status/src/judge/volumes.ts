import { restoredReason } from '@trireme/rules/volumes';
import { type Check, findingsOf, namesOf } from './finding.ts';

const { warning } = findingsOf('claim');

/** One finding for each claim whose data is lost, because each needs a decision of its own. */
export const checkVolumes: Check = ({ claims = [], nodes, nodesProblem, runtime }) =>
  claims.flatMap(({ name, node, loss, replicated }) => {
    if (replicated) return [];
    if (runtime !== 'simulated' && nodesProblem === undefined && !nodes.some((each) => each.name === node))
      return warning(
        `The data of the claim ${name} is on ${node}, which is no node of the cluster. Let that machine join again, or bring back a copy: ./trireme backup restore-claim ${name}`,
      );
    if (!loss) return [];
    const state = loss.reason === restoredReason ? 'has lost data' : 'does not have its data, so no pod starts on it';
    return warning(
      `The claim ${name} ${state}. ${loss.message} ${loss.remedy.replaceAll(': trireme ', ': ./trireme ')}`,
    );
  });

export const checkStrayVolumes: Check = ({ nodes }) =>
  nodes.flatMap(({ name, strayVolumes = [] }) =>
    strayVolumes.length === 0
      ? []
      : warning(
          `The node ${name} has data that no PersistentVolume names: ${namesOf(strayVolumes.map((path) => ({ name: path })))}. After a restore of the cluster, its claim may be using an empty or older volume. Copy the files that you need, then delete or move the directory.`,
        ),
  );

export const checkLostClaims: Check = ({ lostClaims = [], movingClaims = [] }) =>
  lostClaims
    .filter(({ name }) => !movingClaims.includes(name))
    .flatMap(({ name, volume }) =>
      warning(
        `The claim ${name} has lost its PersistentVolume ${volume}, so no pod starts on it. If the data still exists, create that PersistentVolume again. Otherwise delete the claim, create it again, and restore a copy; for the class standard: ./trireme backup restore-claim ${name}`,
      ),
    );

export const checkMovingClaims: Check = ({ movingClaims = [] }) =>
  movingClaims.flatMap((name) =>
    warning(
      `The claim ${name} is being moved, and its pods may be stopped. If the move was interrupted, see how to continue: ./trireme volume list -A`,
    ),
  );
