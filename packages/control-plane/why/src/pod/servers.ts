import { parseTime } from '@trireme/api-machinery';
import { claimNamesOf, isPodReady } from '@trireme/rules/pods';
import { persistentvolumeclaims, secrets } from '@trireme/schema/resources';
import type { Container } from '@trireme/schema/types/core/v1';
import { lastWriteMs } from '../events.ts';
import { isLoginError, oddValues } from '../evidence/odd-values.ts';
import { exhaustedLimits, mountWithoutSpace } from '../evidence/pod-limits.ts';
import { asGuess, distinct, type Finding, failing, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { mixedPods } from '../kinds/service-ports.ts';
import { isNetworkError } from '../network/addresses-in.ts';
import { servicesInUse } from '../network/dependencies.ts';
import { podsOf } from '../network/endpoints.ts';
import { collect, get, logTail, type Reading } from '../reads.ts';
import { listedNames, present, titleOf } from '../wording.ts';
import { fileAccess } from './file-access.ts';
import { isErrorLine, isMildLine, shownLog } from './log-lines.ts';
import { type PodContainer, suspectsOf } from './pod-container.ts';
import { followPods } from './pod-status.ts';
import { variablesOf } from './settings.ts';

// The error of a client often has its cause in the server that it has reached.

/** The Services that the container uses, with their ready pods, and the containers of the first of these. */
function* serversOf({ pod, spec }: PodContainer, lines: readonly string[]) {
  return yield* collect((yield* servicesInUse(pod, spec, lines)).slice(0, 3), function* ({ service, address }) {
    const ready = ((yield* podsOf(service)) ?? []).filter(isPodReady);
    const first = ready.find(({ metadata }) => metadata.uid !== pod.metadata.uid);
    const isSpread = ready.length > 1 && address.host.split('.')[0] === service.metadata.name;
    return first
      ? [
          {
            service,
            ready,
            isSpread,
            containers: suspectsOf(first)
              .filter(({ isInit }) => !isInit)
              .slice(0, 2),
          },
        ]
      : [];
  });
}

/** Guesses for errors that the container's own settings do not explain. */
export function* troubleOfServers(
  container: PodContainer,
  lines: readonly string[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const errors = lines.slice(-10).filter((line) => (isErrorLine(line) && !isMildLine(line)) || isNetworkError(line));
  if (errors.length === 0) return [];
  const causes = yield* collect(
    yield* serversOf(container, errors),
    function* ({ service, ready, isSpread, containers }) {
      if (
        isSpread &&
        errors.some((line) => /read.?only(?! file)|not (the )?(master|primary|leader)|NotWritablePrimary/i.test(line))
      ) {
        return [
          failing(
            service,
            'SelectsReplicas',
            'spreads connections over several pods, so writes also reach a read-only replica',
            {
              details: [`its pods: ${listedNames(ready)}`],
              next: 'Send writes to a Service that selects only the primary, or to the DNS name of that pod.',
            },
          ),
        ];
      }
      const mixed = isSpread && mixedPods(service, ready, true);
      if (mixed) return [{ ...mixed, state: 'waiting' } as const];
      const unsettled = yield* followPods(ready, inquiry);
      return unsettled.length > 0
        ? unsettled
        : yield* collect(containers, (server) => troubleOfServer(server, inquiry));
    },
  );
  return causes.map(asGuess);
}

function* troubleOfServer(server: PodContainer, inquiry: Inquiry): Reading<readonly Finding[]> {
  const { pod, spec } = server;
  const limits = yield* exhaustedLimits(server, inquiry);
  if (limits.length > 0) return limits;
  const log = (yield* logTail(pod, spec.name, false)).slice(-5);
  const errors = log.filter((line) => isErrorLine(line) && !isMildLine(line));
  const [cause] = yield* collect(errors.toReversed(), function* (line) {
    const found = (yield* mountWithoutSpace(server, line)) ?? (yield* fileAccess(server, line));
    return found ? [withDetails(found, shownLog([line]))] : [];
  });
  return cause ? [cause] : [];
}

/** The variables that can hold a password. `text` has no value. */
function credentialsOf({ env = [], envFrom = [], command = [], args = [] }: Container) {
  const [flag] = /--[\w-]{0,20}pass(word)?\b/.exec([...command, ...args].join(' ')) ?? [];
  return [
    ...present(flag).map((name) => ({ secret: undefined, text: `the command has ${name}` })),
    ...env.flatMap(({ name, valueFrom: { secretKeyRef: ref } = {} }) => {
      if (ref) return [{ secret: ref.name, text: `${name} is the key "${ref.key}" of secret/${ref.name}` }];
      return /PASS|AUTH|TOKEN/.test(name) ? [{ secret: undefined, text: `${name} is set without a Secret` }] : [];
    }),
    ...envFrom.flatMap(({ secretRef: ref }) =>
      ref ? { secret: ref.name, text: `all keys of secret/${ref.name} are variables` } : [],
    ),
  ].slice(0, 5);
}

/** `why` does not read the values of Secrets, so it compares their sources and their times. */
export function* refusedLogin(container: PodContainer, line: string): Reading<Finding | undefined> {
  if (!isLoginError(line)) return undefined;
  const servers = (yield* serversOf(container, [line])).flatMap(({ containers }) => containers);
  const own = credentialsOf(container.spec);
  const theirs = servers.flatMap(({ pod, spec }) =>
    credentialsOf(spec).map(({ text }) => `in the server ${titleOf(pod)}, ${text}`),
  );
  if (own.length + theirs.length === 0) return undefined;
  const isMissing = /NOAUTH|authentication required|no password supplied/i.test(line);
  const causes = yield* collect(isMissing ? [] : [container, ...servers], function* (each) {
    return [
      ...(yield* oddValues(each, line)),
      ...(yield* outdatedPassword(each, each !== container || servers.length === 0)),
    ];
  });
  return failing(
    container.pod,
    'LoginRefused',
    isMissing ? 'sends no password to a server that demands one' : 'has credentials that a server refuses',
    {
      details: [...own.map(({ text }) => text), ...theirs],
      causes: distinct(causes).map(asGuess),
      next: isMissing
        ? 'Give the client the password, in the variable or the argument that it reads.'
        : 'Give the client the same user and password as the server.',
    },
  );
}

/** A chart creates its claim and its Secret within this time. */
const installMs = 3000;

function outdatedPassword({ pod, spec, status }: PodContainer, isServer: boolean): Reading<readonly Finding[]> {
  const { namespace } = pod.metadata;
  return collect(credentialsOf(spec), function* ({ secret: name }) {
    const secret = name && (yield* get(secrets, name, namespace));
    if (typeof secret !== 'object') return [];
    const isAfter = (time: string | undefined, marginMs = 0): boolean =>
      lastWriteMs(secret) > (parseTime(time) ?? Number.POSITIVE_INFINITY) + marginMs;
    if (isAfter(status.state?.running?.startedAt))
      return [
        failing(pod, 'PasswordOutdated', `still has the old password: ${titleOf(secret)} has changed since its start`, {
          next: 'Restart the pod. A database that stores its password needs the change in its data too.',
        }),
      ];
    return yield* collect(isServer ? claimNamesOf(pod) : [], function* (claimName) {
      const claim = yield* get(persistentvolumeclaims, claimName, namespace);
      if (typeof claim !== 'object' || !isAfter(claim.metadata.creationTimestamp, installMs)) return [];
      return [
        failing(
          claim,
          'PasswordOutdated',
          `is older than the value of ${titleOf(secret)}, so its data still has the first password`,
          {
            next: 'A database takes its password from a variable only when it creates its data. Restore the old value, or change the password in the database.',
          },
        ),
      ];
    });
  });
}

/** A guess, if a server lacks a database or a user that its variables name. Images create these only in an empty volume. */
export function* skippedSetUp(container: PodContainer, line: string): Reading<Finding | undefined> {
  const [, missing] =
    (/does not exist|unknown database/i.test(line) && /(?:database|role|user) ["']([\w-]+)["']/i.exec(line)) || [];
  if (!missing) return undefined;
  for (const { pod, spec } of [
    ...(yield* serversOf(container, [line])).flatMap(({ containers }) => containers),
    container,
  ]) {
    const [claim] = claimNamesOf(pod);
    const variable =
      claim &&
      (yield* variablesOf(pod, spec)).find(
        ({ name, value }) => value === missing && /_(DB|DATABASE)$/.test(name) === /database/i.test(line),
      );
    if (variable)
      return failing(
        pod,
        'SetUpSkipped',
        `has ${variable.name}=${missing}, which applies only to new data, and the claim ${claim} had data already`,
        { isGuess: true, next: `Create "${missing}" in the database by hand.` },
      );
  }
  return undefined;
}
