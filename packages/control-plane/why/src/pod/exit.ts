import { counted } from '@trireme/base';
import type { ContainerStateTerminated } from '@trireme/schema/types/core/v1';
import { occurredSince } from '../events.ts';
import { isSpaceError, memoryFacts } from '../evidence/pod-limits.ts';
import { asGuess, type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { logTail, type Reading } from '../reads.ts';
import { kubectlOn, present } from '../wording.ts';
import { diagnose } from './diagnose.ts';
import { isErrorLine, shownLog } from './log-lines.ts';
import { containerEvent, type PodContainer } from './pod-container.ts';
import { probeEvidence } from './probes.ts';
import { settingNotes } from './setting-notes.ts';
import { shellAdvice } from './shell-advice.ts';

/** Explains the end of a container that should have kept running, or should have succeeded. */
export function* explainExit(
  container: PodContainer,
  exit: ContainerStateTerminated,
  inquiry: Inquiry,
): Reading<Finding> {
  if (exit.reason === 'StartError' || exit.reason === 'ContainerCannotRun')
    return yield* startFailure(container, exit.message ?? '', inquiry);
  const finding =
    exit.reason === 'OOMKilled'
      ? yield* outOfMemory(container)
      : ((yield* killedByKubelet(container, exit, inquiry)) ?? (yield* ownExit(container, exit, inquiry)));
  const { restartCount } = container.status;
  return restartCount === 0
    ? finding
    : { ...finding, message: `${finding.message} (${counted(restartCount, 'restart')})` };
}

/** `message`: the error of the container runtime. */
export function* startFailure(container: PodContainer, message: string, inquiry: Inquiry): Reading<Finding> {
  const { pod, spec, title } = container;
  const causes = yield* diagnose(container, [message], inquiry);
  const [, program] = /exec: "([^"]*)": (?:executable file not found|stat [^"]*no such file)/.exec(message) ?? [];
  if (program === undefined || causes.length > 0) {
    return failing(pod, 'StartFailed', `cannot start its ${title}`, {
      details: present(message),
      causes,
      next: message.includes('PostStartHook')
        ? 'Correct the postStart hook: the kubelet stops a container whose hook fails.'
        : 'Check the command, the hooks, the mounts and the securityContext of the container.',
    });
  }
  return failing(
    pod,
    'CommandNotFound',
    `cannot start its ${title}: the image ${spec.image} has no program "${program}"`,
    {
      next: program.startsWith('-')
        ? 'Arguments have replaced the program. Put them into "args" if the image has an ENTRYPOINT, and otherwise name the program first.'
        : program.includes(' ')
          ? 'Write the program and each argument as separate items of "command".'
          : 'Correct "command", or use an image that has this program.',
    },
  );
}

function* outOfMemory(container: PodContainer): Reading<Finding> {
  const { limitText, ...extras } = yield* memoryFacts(container);
  return failing(
    container.pod,
    'OOMKilled',
    `ran out of memory in its ${container.title}, which has ${limitText}`,
    extras,
  );
}

/** The codes of a process that was told to stop: a clean end, SIGKILL, SIGTERM. */
const stopCodes = [0, 137, 143];

function* killedByKubelet(
  container: PodContainer,
  exit: ContainerStateTerminated,
  inquiry: Inquiry,
): Reading<Finding | undefined> {
  const kill = yield* containerEvent(container, /failed (liveness|startup) probe|^PostStartHook failed/);
  // The kubelet drops events that repeat often, so the latest one can be from an earlier run.
  if (!kill?.message || !(occurredSince(kill, exit.startedAt) || stopCodes.includes(exit.exitCode))) return undefined;
  if (kill.reason === 'FailedPostStartHook') return yield* startFailure(container, kill.message, inquiry);
  const kind = kill.message.includes('liveness probe') ? 'Liveness' : 'Startup';
  const message = `fails the ${kind.toLowerCase()} probe of its ${container.title}, so the kubelet stops the container`;
  const { details, causes } = yield* probeEvidence(container, kind, inquiry, !container.status.state?.terminated);
  return failing(container.pod, `${kind}ProbeFailed`, message, {
    details,
    causes,
    next: 'Correct the probe or the program. If the program starts slowly, allow it more time in a startupProbe.',
  });
}

const codeMeanings: Readonly<Record<number, string>> = {
  126: 'not executable',
  127: 'command not found',
  134: 'SIGABRT',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
};

function* ownExit(
  container: PodContainer,
  { exitCode, message }: ContainerStateTerminated,
  inquiry: Inquiry,
): Reading<Finding> {
  const { pod, spec, status, title } = container;
  const previous = !status.state?.terminated;
  const log = yield* logTail(pod, spec.name, previous);
  const details = [
    ...present(message),
    ...shownLog(log),
    ...(yield* settingNotes(pod, spec)),
    ...commandNote(container, log, exitCode),
  ];
  if (exitCode === 0) {
    return failing(pod, 'ExitsWithoutError', `restarts its ${title}, which exits with code 0`, {
      details,
      // A script can end well although its program has failed.
      causes: log.slice(-3).some(isErrorLine) ? (yield* diagnose(container, log, inquiry)).map(asGuess) : [],
      next: shellAdvice(spec) ?? 'Keep the program in the foreground. For work that ends, use a Job.',
    });
  }
  const exited = `exited with ${present(`code ${exitCode}`, codeMeanings[exitCode]).join(', ')}`;
  const causes = yield* diagnose(container, [...present(message), ...log], inquiry);
  if (details.some(isSpaceError)) {
    return failing(pod, 'NoSpaceLeft', `has no space left to write: its ${title} ${exited}`, {
      details,
      causes,
      next: `Enlarge the volume that the program writes to, or free space in it or on ${pod.spec.nodeName}.`,
    });
  }
  return failing(pod, 'Crashed', `crashed: its ${title} ${exited}`, {
    details,
    causes,
    next: shellAdvice(spec) ?? 'Find the error in the log of that run.',
    command: kubectlOn(pod, 'logs', '-c', spec.name, ...present(previous && '--previous')),
  });
}

/** For the ends that a skipped entry point causes. Arguments can be passwords, so only the program is named. */
function commandNote(
  { spec: { command, args } }: PodContainer,
  log: readonly string[],
  exitCode: number,
): readonly string[] {
  if (exitCode !== 0 && !log.some((line) => /\broot\b|usage:|not found|no such file/i.test(line))) return [];
  const [daemon] =
    /--(daemoni[sz]e|daemon|fork|background|detach)\b(?![ =](no|false))|&\s*$/.exec(
      [...(command ?? []), ...(args ?? [])].join(' '),
    ) ?? [];
  if (daemon && exitCode === 0)
    return [`${daemon.trim()} puts the program into the background, and a container ends with its first process`];
  return present(
    command
      ? `"command" runs ${command[0]} in place of the image's entry point`
      : args && '"args" replaces the default arguments of the image',
  );
}
