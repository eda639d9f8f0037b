import type { Event, Probe } from '@trireme/schema/types/core/v1';
import { throttling } from '../evidence/pod-limits.ts';
import { asGuess, type Finding, failing, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { closedPort } from '../network/listening.ts';
import { logTail, type Reading } from '../reads.ts';
import { kubectlOn, listed, present, titleOf } from '../wording.ts';
import { diagnose } from './diagnose.ts';
import { shownLog } from './log-lines.ts';
import { containerEvent, type PodContainer } from './pod-container.ts';
import { shellAdvice } from './shell-advice.ts';

const fields = { Startup: 'startupProbe', Liveness: 'livenessProbe', Readiness: 'readinessProbe' } as const;
type ProbeKind = keyof typeof fields;

/** Explains a container that runs, but is not ready. */
export function* awaitedProbe(container: PodContainer, inquiry: Inquiry): Reading<Finding | undefined> {
  const { pod, spec, status, title } = container;
  const kind = spec.startupProbe && !status.started ? 'Startup' : 'Readiness';
  if (!spec[fields[kind]]) return undefined;
  const { failure, details, causes } = yield* probeEvidence(container, kind, inquiry);
  // A startup probe is meant to fail for a while.
  if (kind === 'Startup' || !failure) {
    const notes = causes.map(({ object, message }) => `${titleOf(object)} ${message}`);
    return waiting(pod, 'ProbePending', `waits for the ${kind.toLowerCase()} probe of its ${title}`, {
      details: [...details, ...notes],
    });
  }
  return failing(pod, 'ReadinessProbeFailed', `fails the readiness probe of its ${title}`, {
    details,
    causes,
    next: 'Correct the probe, or find in the log why the program does not pass it.',
    command: kubectlOn(pod, 'logs', '-c', spec.name),
  });
}

interface ProbeEvidence {
  readonly failure: Event | undefined;
  readonly details: readonly string[];
  readonly causes: readonly Finding[];
}

/** What the probe does, its latest failure, and the cause of that. `previous`: the run before the present one failed it. */
export function* probeEvidence(
  container: PodContainer,
  kind: ProbeKind,
  inquiry: Inquiry,
  previous = false,
): Reading<ProbeEvidence> {
  const { pod, spec } = container;
  const probe = spec[fields[kind]];
  const failure = yield* containerEvent(container, new RegExp(`^${kind} probe `));
  const details = [...present(probe && `probe: ${actionOf(probe)}`, failure?.message)];
  if (!probe) return { failure, details, causes: [] };
  const message = failure?.message ?? '';
  const log = yield* logTail(pod, spec.name, previous);
  const because = (...causes: readonly Finding[]): ProbeEvidence => ({
    failure,
    details: [...details, ...shownLog(log)],
    causes,
  });
  const mistake =
    (yield* wrongPort(container, kind, probe)) ??
    refusedRequest(container, kind, probe, [message, ...log.slice(-10)]) ??
    wrongRequest(container, kind, message);
  // A closed port and a refused page can also mean that the program still waits for something.
  if (
    mistake &&
    !['NotListening', 'ProbePortUndeclared', 'ProbePathNotFound', 'ProbeNotAuthorized'].includes(mistake.reason)
  )
    return because(mistake);
  const found = failure ? yield* diagnose(container, log, inquiry) : [];
  // Many programs work without the outside names that they try, and a wrong path makes a web server log a missing file.
  const isCertain = found.some(
    ({ isGuess, reason }) => !isGuess && !(mistake && ['NameNotResolved', 'HiddenByMount'].includes(reason)),
  );
  if (mistake && !mistake.isGuess && !isCertain) return because(mistake, ...found.map(asGuess));
  if (isCertain) {
    details.push(...present(mistake && `it also ${mistake.message}`, ...(mistake?.details ?? [])));
    return because(...found);
  }
  const next = failure && probe.exec && shellAdvice(probe.exec);
  if (next)
    return because(
      asGuess(
        failing(pod, 'ProbeCommandWrong', 'has a probe whose command needs a shell to read it as one line', { next }),
      ),
    );
  const slowed = failure && !/statuscode: 4/.test(message) ? yield* throttling(container, inquiry) : [];
  return because(...slowed, ...found, ...(mistake ? [mistake] : tooLittleTime(container, kind, probe, message)));
}

/** For an answer that refuses the form of the request. `lines`: the failure of the probe, then the end of the log. */
function refusedRequest(
  { pod }: PodContainer,
  kind: ProbeKind,
  { httpGet }: Probe,
  lines: readonly string[],
): Finding | undefined {
  const [, status] = /statuscode: (\d+)/.exec(lines[0] ?? '') ?? [];
  if (!httpGet) return undefined;
  const says = (pattern: RegExp): boolean => lines.some((line) => pattern.test(line));
  const isTlsLogged = says(/plain HTTP|HTTP request to an HTTPS/);
  const isCutOff = status === '400' || /EOF|reset|hang up/.test(lines[0] ?? '');
  if (httpGet.scheme !== 'HTTPS' && isCutOff && (isTlsLogged || /443$|https/.test(String(httpGet.port)))) {
    return failing(pod, 'ProbeSchemeWrong', 'probes with HTTP, but its program speaks HTTPS', {
      isGuess: !isTlsLogged,
      next: `Set scheme: HTTPS in the ${fields[kind]}.`,
    });
  }
  const isHostLogged = says(
    /(allowed|invalid|trusted|blocked|unknown|bad)[ _]?(http_)?(host|domain)|host header|host\b.{0,40}not allowed/i,
  );
  const hasHost = httpGet.httpHeaders?.some(({ name }) => name.toLowerCase() === 'host');
  if (hasHost || !status || !(isHostLogged || status === '400' || status === '421')) return undefined;
  return failing(
    pod,
    'ProbeHostRefused',
    "probes with the pod's address as the Host header, which its program refuses",
    {
      isGuess: !isHostLogged,
      next: `Set a Host that the program accepts in httpHeaders of the ${fields[kind]}, or let the program accept the pod's address.`,
    },
  );
}

function actionOf({ httpGet, tcpSocket, grpc, exec }: Probe): string {
  if (httpGet) return `GET ${httpGet.path} on port ${httpGet.port}`;
  if (tcpSocket) return `connect to port ${tcpSocket.port}`;
  return grpc ? `gRPC health check on port ${grpc.port}` : `run ${exec?.command?.join(' ')}`;
}

function* wrongPort(
  { pod, spec, status, title }: PodContainer,
  kind: ProbeKind,
  probe: Probe,
): Reading<Finding | undefined> {
  const { port } = probe.httpGet ?? probe.tcpSocket ?? probe.grpc ?? {};
  const { host } = probe.httpGet ?? probe.tcpSocket ?? {};
  if (port === undefined) return undefined;
  const setting = `the port of the ${fields[kind]}`;
  if (host && /^(localhost|127\.)/.test(host) && !pod.spec.hostNetwork)
    return failing(pod, 'ProbeHostWrong', `probes ${host}, which for the kubelet is the node`, {
      next: `Remove "host" from the ${fields[kind]}.`,
    });
  const ports = spec.ports ?? [];
  const declared = ports.find(({ name, containerPort }) => name === port || containerPort === port);
  const number = typeof port === 'number' ? port : declared?.containerPort;
  const closed =
    number !== undefined && status.state?.running ? yield* closedPort(pod, number, 'TCP', setting) : undefined;
  if (closed?.length === 0) return undefined;
  // A program that listens on no port has not started yet.
  const measured = closed?.find(({ details = [] }) => !details.includes('it listens on no port'));
  // With the declared port, the probe is likely to be right, and the program late.
  if (measured) return declared && measured.reason === 'NotListening' ? asGuess(measured) : measured;
  const refused = yield* containerEvent({ pod, spec }, new RegExp(`^${kind} probe .*refused`));
  if (declared || (number !== undefined && (ports.length === 0 || !refused))) return undefined;
  return failing(pod, 'ProbePortUndeclared', `probes port ${port}, which its ${title} does not declare`, {
    isGuess: number !== undefined,
    details: [`its ports: ${listed(ports.flatMap(({ name, containerPort }) => present(String(containerPort), name)))}`],
    next: `Correct ${setting}.`,
  });
}

const requestErrors: readonly (readonly [pattern: RegExp, reason: string, message: string, next: string])[] = [
  [
    /statuscode: 404/,
    'ProbePathNotFound',
    'probes a path that its program does not have',
    'Correct the path of the PROBE.',
  ],
  [
    /statuscode: 401/,
    'ProbeNotAuthorized',
    'probes a path that needs a login',
    'Give the PROBE a path without a login, or httpHeaders.',
  ],
  [
    /statuscode: 403/,
    'ProbeNotAuthorized',
    'probes a path that its program forbids',
    'The program may want a login, another Host header or client address, or an index file. Give the PROBE another path, or httpHeaders.',
  ],
  [
    /HTTP response to HTTPS|wrong version number/,
    'ProbeSchemeWrong',
    'probes with HTTPS, but its program speaks HTTP',
    'Set scheme: HTTP in the PROBE.',
  ],
  [
    /malformed HTTP response "\\x15/,
    'ProbeSchemeWrong',
    'probes with HTTP, but its program speaks HTTPS',
    'Set scheme: HTTPS in the PROBE.',
  ],
  [
    /executable file not found|sh: .{0,200}not found/,
    'ProbeCommandNotFound',
    'probes with a program that its image does not have',
    'Correct the command of the PROBE, or use httpGet or tcpSocket.',
  ],
];

function wrongRequest({ pod }: PodContainer, kind: ProbeKind, failure: string): Finding | undefined {
  const [, reason, message = '', next = ''] = requestErrors.find(([pattern]) => pattern.test(failure)) ?? [];
  return reason ? failing(pod, reason, message, { next: next.replace('PROBE', fields[kind]) }) : undefined;
}

function tooLittleTime(
  { pod, spec }: PodContainer,
  kind: ProbeKind,
  probe: Probe,
  failure: string,
): readonly Finding[] {
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3, timeoutSeconds = 1 } = probe;
  const limit = spec.resources?.limits?.cpu;
  if (/timed? ?out|deadline exceeded/i.test(failure)) {
    return [
      failing(pod, 'ProbeTimeout', `does not answer its probe within ${timeoutSeconds} s`, {
        details: present(limit && `its limit of CPU: ${limit}`),
        next: `Raise timeoutSeconds in the ${fields[kind]}, or make the program answer sooner.`,
      }),
    ];
  }
  if (kind === 'Readiness' || !/refused/.test(failure) || (kind === 'Liveness' && spec.startupProbe)) return [];
  const seconds = initialDelaySeconds + periodSeconds * failureThreshold;
  return [
    failing(
      pod,
      'NotListeningInTime',
      `does not listen on the port of its probe within the ${seconds} s that the probe allows`,
      {
        details: present(limit && `its limit of CPU: ${limit}`),
        next: `If the program starts slowly, allow it more time in a startupProbe. Otherwise correct the port of the ${fields[kind]}.`,
      },
    ),
  ];
}
