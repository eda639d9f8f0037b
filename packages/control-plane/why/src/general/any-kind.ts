import { type ApiObject, isKind, parseGvk } from '@trireme/schema';
import { namespaces } from '@trireme/schema/resources';
import { currentWarning, lastWriteMs } from '../events.ts';
import { asGuess, distinct, type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import type { Reading } from '../reads.ts';
import { listed, present, titleOf } from '../wording.ts';
import { controllersOf, definitionOf, mayHaveStatus } from './controller.ts';
import { type BrokenReference, followReferences } from './follow-references.ts';
import { followOwned } from './owned-objects.ts';
import { hasContent, observedGeneration, statusOf, statusSigns } from './status-signs.ts';

const maxEvidence = 6;

/** Explains an object of any kind by its status, its warnings, the objects that it names, and those that it owns. */
export function* explainAnyKind(object: ApiObject, inquiry: Inquiry): Reading<Finding> {
  const signs = statusSigns(object);
  const unmet = signs.filter(({ state }) => state !== 'ok');
  const isReady = signs.length > 0 && unmet.length === 0;
  const warning = yield* currentWarning(object);
  const details = [...new Set(present(...unmet.map(({ evidence }) => evidence)))]
    .slice(0, maxEvidence)
    .concat(present(warning && `warning ${warning.reason}: ${warning.message}`));
  const broken = yield* followReferences(object, inquiry);
  const mayOwn = parseGvk(object.apiVersion, '')?.group.includes('.') && !object.apiVersion.includes('.k8s.io/');
  const owned = mayOwn || object.kind === 'ReplicationController' ? yield* followOwned(object, isReady, inquiry) : [];
  const isMeant = ({ reference }: BrokenReference): boolean =>
    reference.isCertain || details.some((line) => line.split(/[^\w.-]+/).includes(reference.name));
  const known = distinct([...broken.filter(isMeant).map(({ finding }) => finding), ...owned]);
  const guessed = broken.filter((each) => !isMeant(each));
  const causes = known.length > 0 || isReady ? known : distinct(guessed.map(({ finding }) => asGuess(finding)));

  const stale = yield* staleStatus(object, inquiry, details);
  if (stale) return stale;
  const [worst] = unmet;
  if (worst) {
    return (worst.state === 'failing' ? failing : waiting)(object, 'ConditionUnmet', worst.text, {
      details,
      causes: causes.length > 0 ? causes : yield* troubledControllers(object, inquiry),
      next: `Remove the cause that the status names. The log of the controller of this ${object.kind} may say more.`,
    });
  }
  if (known.length > 0)
    return waiting(object, 'DependencyUnmet', 'depends on objects that are not in order', { details, causes: known });
  const doubts = guessed.map(
    ({ reference, finding }) => `${reference.path} seems to name ${titleOf(finding.object)}, which ${finding.message}`,
  );
  if (warning && !isReady) {
    return failing(object, 'Warning', 'has a warning, and no later sign of success', {
      details,
      causes,
      next: 'Remove the cause that the warning names.',
    });
  }
  const silent = hasContent(statusOf(object)) ? undefined : yield* withoutStatus(object, inquiry, doubts);
  return (
    silent ??
    ok(object, 'Exists', signs[0]?.text ?? 'exists', {
      details: present(
        ...details,
        ...doubts,
        isKind(object, namespaces) && 'not checked: the objects in it. To check them, give it with -n, and no name',
      ),
    })
  );
}

/** A running controller looks at a change within this time. */
const patienceMs = 60_000;

function* staleStatus(object: ApiObject, inquiry: Inquiry, details: readonly string[]): Reading<Finding | undefined> {
  const [observed, generation = 0] = [observedGeneration(object), object.metadata.generation];
  if (observed === undefined || observed >= generation) return undefined;
  const isLate = inquiry.nowMs - lastWriteMs(object) > patienceMs;
  const message = `has an outdated status: its controller has seen generation ${observed}, but not ${generation}`;
  return (isLate ? failing : waiting)(object, 'NotObserved', message, {
    details,
    causes: yield* troubledControllers(object, inquiry),
    next: `Check that the controller of this ${object.kind} runs, and read its log.`,
  });
}

function* troubledControllers(object: ApiObject, inquiry: Inquiry): Reading<readonly Finding[]> {
  const definition = yield* definitionOf(object);
  return definition ? (yield* controllersOf(definition, inquiry)).causes : [];
}

/** Some kinds never get a status, although their schema has one. So this is a fault only if a controller is in trouble. */
function* withoutStatus(object: ApiObject, inquiry: Inquiry, details: readonly string[]): Reading<Finding | undefined> {
  const definition = yield* definitionOf(object);
  if (!definition || !mayHaveStatus(definition)) return undefined;
  const { workloads, causes } = yield* controllersOf(definition, inquiry, object.metadata.namespace);
  const names = workloads.map((each) => `${titleOf(each)} in ${each.metadata.namespace}`);
  const absent = waiting(definition, 'NoController', 'seems to have no controller', {
    isGuess: true,
    details: [`no Deployment or StatefulSet was found whose roles name ${definition.metadata.name}`],
    next: 'Install or start the operator of this kind. If it runs, check its permissions and the namespaces that it watches.',
  });
  return waiting(object, 'NoStatus', 'has no status, so no controller has reported on it', {
    details: [
      ...details,
      ...present(names.length > 0 && causes.length === 0 && `its likely controller: ${listed(names)}`),
    ],
    causes: workloads.length > 0 ? causes : [absent],
    next: 'Read the log of the controller, and check that it watches this namespace and may update the status.',
  });
}
