import { containersOf } from '@trireme/rules/pods';
import { nodes } from '@trireme/schema/resources';
import { heldVolume, isLockError } from '../evidence/held-volume.ts';
import { isLoginError, oddValues } from '../evidence/odd-values.ts';
import { exhaustedLimits, mountWithoutSpace } from '../evidence/pod-limits.ts';
import { asGuess, type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { isNetworkError } from '../network/addresses-in.ts';
import { unreachableDependencies } from '../network/dependencies.ts';
import { get, listenersOf, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';
import { awaitedObject } from './awaited-object.ts';
import { deniedAccess } from './denied-access.ts';
import { fileAccess, isDenial, isFromApi, mountConflict, userOf } from './file-access.ts';
import { isErrorLine, isMildLine } from './log-lines.ts';
import { missingFile, namedMount } from './missing-file.ts';
import type { PodContainer } from './pod-container.ts';
import { mountOf, pathsIn } from './pod-container.ts';
import { missingSubPaths } from './pod-needs.ts';
import { refusedSetting, unsetVariable, wrongHostSetting } from './refused-setting.ts';
import { refusedLogin, skippedSetUp, troubleOfServers } from './servers.ts';

/**
 * The causes behind the trouble of a container. `lines`: the errors of its runtime, and its log. The operating system words its
 * errors alike for all programs, so a line tells the kind of fault, and the pod's specification tells the setting behind it.
 * The node's measurements come first, then the newest line that has an explanation, then guesses.
 */
export function* diagnose(
  container: PodContainer,
  lines: readonly string[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const { pod, spec } = container;
  const subPaths = yield* missingSubPaths(pod.spec, spec, pod.metadata.namespace);
  if (subPaths.length > 0) return subPaths;
  const measured = yield* exhaustedLimits(container, inquiry);
  if (measured.length > 0) return measured;
  const lastError = lines.findLastIndex((line) => isErrorLine(line) && !isMildLine(line));
  const lastNetworkError = lines.findLastIndex(isNetworkError);
  let older: readonly Finding[] = [];
  for (const [at, line] of [...lines.entries()].reverse()) {
    const own = yield* causesOfLine(container, line, inquiry);
    const causes =
      own.length === 0 && at === lastNetworkError ? yield* unreachableDependencies(pod, spec, lines, inquiry) : own;
    // The program has outlived a warning. Only warnings of retries lead to the error that follows.
    const isWarning = isMildLine(line) && own.length > 0;
    if (causes.length === 0 || (isWarning && at < lastError)) continue;
    if (!isWarning && lastError - at <= linesOfOneError) return causes;
    older = causes.map(asGuess);
    break;
  }
  const complaints = lines.filter((line) => !isMildLine(line) && !isNetworkError(line));
  const refused = (yield* namedMount(container, lines)) ?? (yield* refusedSetting(container, complaints));
  if (refused || older.length > 0) return [...(refused ? [refused] : []), ...older];
  const held = yield* heldVolume(container, false);
  if (held) return [held];
  const unreachable = lastNetworkError < 0 ? yield* unreachableDependencies(pod, spec, lines, inquiry) : [];
  return unreachable.length > 0 ? unreachable : yield* troubleOfServers(container, lines, inquiry);
}

/** A program reports one failure in several lines. An error further down is likely to be another one. */
const linesOfOneError = 3;

function* causesOfLine(container: PodContainer, line: string, inquiry: Inquiry): Reading<readonly Finding[]> {
  const denied = yield* deniedAccess([line], inquiry);
  if (denied.length > 0) return denied;
  const odd = isErrorLine(line) || isNetworkError(line) || isLoginError(line) ? yield* oddValues(container, line) : [];
  if (odd.length > 0) return odd;
  const cause =
    mountConflict(container, line) ??
    (yield* wrongPlatform(container, line)) ??
    (yield* portInUse(container, line)) ??
    (yield* mountWithoutSpace(container, line)) ??
    (yield* wrongHostSetting(container, line)) ??
    (yield* awaitedObject(container, line)) ??
    (yield* missingFile(container, line)) ??
    bySettings(container, line) ??
    (yield* fileAccess(container, line)) ??
    missingRight(container, line) ??
    (yield* refusedLogin(container, line)) ??
    (yield* skippedSetUp(container, line)) ??
    (yield* unsetVariable(container, line)) ??
    (isLockError(line) ? yield* heldVolume(container, true) : undefined);
  return cause ? [cause] : [];
}

type Rule = (container: PodContainer, line: string) => Finding | undefined;

const bySettings: Rule = (container, line) =>
  [
    brokenInterpreter,
    notExecutable,
    privilegedPort,
    kernelSetting,
    missingToken,
    serviceLink,
    literalVariable,
    unknownUser,
    missingProgram,
  ]
    .map((rule) => rule(container, line))
    .find(Boolean);

function* wrongPlatform({ pod, spec }: PodContainer, line: string): Reading<Finding | undefined> {
  if (!/exec format error/i.test(line)) return undefined;
  if (/\.(sh|py)\b/.test(line)) {
    return failing(
      pod,
      'NotAProgram',
      'runs a script that has no line such as #!/bin/sh, or whose interpreter is built for another CPU',
      {
        next: `Add that line, or build ${spec.image} for the CPU of the node.`,
      },
    );
  }
  const node = pod.spec.nodeName ? yield* get(nodes, pod.spec.nodeName) : undefined;
  const cpu = typeof node === 'object' ? node.status?.nodeInfo?.architecture : undefined;
  return failing(
    pod,
    'WrongPlatform',
    `has an image, ${spec.image}, that is built for another CPU than ${cpu ?? 'that of its node'}`,
    {
      next: `Build the image with --platform linux/${cpu ?? 'ARCHITECTURE'}. If the program is a script, give it a first line such as #!/bin/sh.`,
    },
  );
}

function* portInUse({ pod, spec, title }: PodContainer, line: string): Reading<Finding | undefined> {
  if (!/address (already )?in use|EADDRINUSE/i.test(line)) return undefined;
  if (pod.spec.hostNetwork) {
    return failing(pod, 'PortInUse', `has hostNetwork, and another program on ${pod.spec.nodeName} has its port`, {
      next: 'Use another port, or declare it in "ports", so that the scheduler chooses a node where no other pod has it.',
    });
  }
  const others = containersOf(pod.spec).filter(
    (other) => other !== spec && (pod.spec.containers.includes(other) || other.restartPolicy),
  );
  if (others.length === 0) return undefined;
  const ports = new Set((yield* listenersOf(pod))?.map(({ port }) => String(port)));
  return failing(
    pod,
    'PortInUse',
    `has two containers that use one port: its ${title} and ${others.map(({ name }) => `"${name}"`).join(' or ')}`,
    {
      details: present(ports.size > 0 && `ports in use: ${listed([...ports])}`),
      next: 'The containers of a pod share its address. Give each its own port, or a pod of its own.',
    },
  );
}

const brokenInterpreter: Rule = ({ pod, spec }, line) => {
  if (/\\r|\^M|\r/.test(line) && /not found|no such file|bad interpreter|illegal option|invalid option/i.test(line)) {
    return failing(pod, 'WindowsLineEnds', 'runs a script with the line ends of Windows (CR LF)', {
      next: 'Save the script with LF, as dos2unix does.',
    });
  }
  // The runtime has found the file, so the kernel misses what the file needs.
  const match = /^exec (\S+): no such file or directory|exec user process caused:? "?no such file/.exec(line);
  if (!match) return undefined;
  const [, file = 'its entry point'] = match;
  return failing(
    pod,
    'InterpreterNotFound',
    `cannot run ${file}: the file exists, but ${spec.image} lacks its interpreter`,
    {
      details: present(
        'a script has CR LF line ends, or its first line names a shell that the image does not have',
        !file.endsWith('.sh') && 'a binary is linked with another C library than that of the image',
      ),
      next: 'Save a script with LF line ends and check its first line. Link a binary statically.',
    },
  );
};

const notExecutable: Rule = (container, line) => {
  const [, file] =
    /exec:? "?([^":]+)"?: permission denied/.exec(line) ??
    /^(?:\S*sh): (?:\S+ )*?(\.?\/\S+\.(?:sh|py)): Permission denied/.exec(line) ??
    [];
  if (!file) return undefined;
  const mount = mountOf(container, file);
  return failing(container.pod, 'NotExecutable', `cannot run ${file}, which has no permission to execute`, {
    next:
      mount && isFromApi(container, mount)
        ? `Set defaultMode: 0755 in the volume "${mount.name}".`
        : 'Run chmod +x on the file when you build the image, or start it through its interpreter.',
  });
};

const privilegedPort: Rule = (container, line) =>
  isDenial(line) && /\b(bind|listen)/i.test(line) && pathsIn(line).length === 0
    ? failing(
        container.pod,
        'PrivilegedPort',
        `runs as ${userOf(container)}, which may not listen on a port below 1024`,
        {
          next: 'Listen on a port such as 8080, or set the sysctl net.ipv4.ip_unprivileged_port_start to 0 in the securityContext of the pod.',
        },
      )
    : undefined;

const missingRight: Rule = (container, line) => {
  if (!/operation not permitted|EPERM|are you root|must be root/i.test(line)) return undefined;
  const dropped = container.spec.securityContext?.capabilities?.drop;
  return failing(container.pod, 'CapabilityMissing', `lacks a privilege that its ${container.title} needs`, {
    details: present(`it runs as ${userOf(container)}`, dropped && `it drops the capabilities ${listed(dropped)}`),
    next: 'Add the capability in securityContext.capabilities.add, or change the program so that it needs none.',
  });
};

const missingToken: Rule = ({ pod, spec }, line) =>
  /kubernetes\.io\/serviceaccount|in-cluster config/i.test(line) &&
  !spec.volumeMounts?.some(({ mountPath }) => mountPath.includes('kubernetes.io/serviceaccount'))
    ? failing(pod, 'TokenNotMounted', 'has no token for the API, because automountServiceAccountToken is false', {
        next: 'Set automountServiceAccountToken: true in the pod.',
      })
    : undefined;

const serviceLink: Rule = ({ pod }, line) =>
  ((/tcp:\/\/[\d.]+:\d+/.test(line) &&
    /invalid|parse|format|convert|number|integer|bad |resolve|not found|unknown|\bport\W{1,4}tcp:|:tcp:/i.test(line) &&
    !/^\w+=/.test(line)) ||
    (isNetworkError(line) && /[a-z]:(0|NaN)(: |$)/.test(line))) &&
  pod.spec.enableServiceLinks !== false
    ? failing(
        pod,
        'ServiceLinkCollision',
        'gets a variable NAME_PORT=tcp://… for each Service, and its program takes one for a setting',
        {
          isGuess: !line.includes('tcp://'),
          next: 'Set enableServiceLinks: false in the pod.',
        },
      )
    : undefined;

const kernelSetting: Rule = ({ pod, spec, title }, line) =>
  /sysctl:|\/proc\/sys\/| \/sys\//.test(line) &&
  (isDenial(line) || /read-only/i.test(line)) &&
  !spec.securityContext?.privileged
    ? failing(pod, 'CapabilityMissing', `changes a setting of the kernel in its ${title}, which is not privileged`, {
        next: 'Set it on the node or in securityContext.sysctls of the pod, or run this container as root with privileged: true.',
      })
    : undefined;

const literalVariable: Rule = ({ pod, spec }, line) => {
  const [text, name] = /\$\{?([A-Z][A-Z\d_]+)\}?/.exec(line) ?? [];
  const words = [...(spec.command ?? []), ...(spec.args ?? [])];
  if (!text || /\bsh$|bash$/.test(words[0] ?? '') || !words.some((word) => word.includes(text))) return undefined;
  return failing(
    pod,
    'VariableNotExpanded',
    `passes ${text} to its program as plain text, because no shell reads the command`,
    { next: `Write $(${name}), which Kubernetes expands.` },
  );
};

const unknownUser: Rule = (container, line) =>
  /(look ?up|find name for|no user exists for|unknown) (effective |local )?(user ?id|uid)|getpwuid|uid not found/i.test(
    line,
  )
    ? failing(
        container.pod,
        'UserUnknown',
        `runs as ${userOf(container)}, which /etc/passwd of its image does not have`,
        { next: "Set runAsUser to the number of the image's own user." },
      )
    : undefined;

const missingProgram: Rule = ({ pod, spec, title }, line) => {
  const [, program] = /^(?:\S*sh|\S+: (?:line )?\d+): ([\w.+-]+): (?:command )?not found$/.exec(line) ?? [];
  return program
    ? failing(
        pod,
        'CommandNotFound',
        `calls "${program}" in its ${title}, but finds no such program in ${spec.image}`,
        { next: 'Use an image that has this program, or correct its name or PATH.' },
      )
    : undefined;
};
