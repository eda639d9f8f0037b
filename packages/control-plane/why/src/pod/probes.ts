import type { Event, Probe } from '@trireme/schema/types/core/v1';
import { throttling } from '../evidence/pod-limits.ts';
import { asGuess, type Finding, failing, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { addressesIn, isLoopback, isNetworkError } from '../network/addresses-in.ts';
import { closedPort } from '../network/listening.ts';
import { listenersOf, logTail, type Reading } from '../reads.ts';
import { kubectlOn, listed, present, titleOf } from '../wording.ts';
import { diagnose } from './diagnose.ts';
import { shownLog } from './log-lines.ts';
import { containerEvent, ownEvidence, type PodContainer } from './pod-container.ts';
import { shellAdvice } from './shell-advice.ts';

const fields = { Startup: 'startupProbe', Liveness: 'livenessProbe', Readiness: 'readinessProbe' } as const;
const pages = { Startup: 'startupPage', Liveness: 'livenessPage', Readiness: 'readinessPage' } as const;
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
  const page = failure && (yield* ownEvidence(container))?.[pages[kind]];
  const details = [...present(probe && `probe: ${actionOf(probe)}`, failure?.message, page && `the answer: ${page}`)];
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
    refusedRequest(container, kind, probe, [message, ...present(page), ...log.slice(-10)]) ??
    redirected(container, kind, probe, message) ??
    (failure && (yield* wrongCommand(container, kind, probe, message))) ??
    wrongRequest(container, kind, message);
  // A closed port and a refused page can also mean that the program still waits for something.
  if (
    mistake &&
    !['NotListening', 'ProbePortUndeclared', 'ProbePathNotFound', 'ProbeNotAuthorized', 'ProbeRequestRefused'].includes(
      mistake.reason,
    )
  )
    return because(mistake);
  // A program that still starts refuses the connections of its own probe.
  const output = present(
    page,
    probe.exec &&
      !/command timed out|localhost|127\.0\.0\.1|socket|no response|no such file/i.test(message) &&
      message.replace(/^\w+ probe \w+:/, '').slice(0, 1000),
  );
  const found = failure ? yield* diagnose(container, [...log, ...output], inquiry) : [];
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
  return because(
    ...slowed,
    ...found,
    ...(mistake ? [mistake] : tooLittleTime(container, kind, probe, message, page || log.at(-1))),
  );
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
  if (status === '403' && says(/forbidden by rule|client denied|(ip|address) .{0,40}not allowed/i))
    return failing(
      pod,
      'ProbeNotAuthorized',
      "has a rule of access that refuses the kubelet, which probes from the node's address",
      { next: `Allow that address for the path of the ${fields[kind]}.` },
    );
  if (!status && isCutOff)
    return failing(pod, 'ProbeRequestRefused', 'closes the connection of its probe without an answer in HTTP', {
      next: 'If the port speaks another protocol, use tcpSocket or scheme: HTTPS. If the program serves only its own hosts, set a Host in httpHeaders.',
    });
  if (hasHost || !status || !(isHostLogged || status === '400' || status === '421')) return undefined;
  if (!isHostLogged && status === '400') {
    return failing(pod, 'ProbeRequestRefused', 'probes with a request that its program calls bad', {
      next: `Check whether the port wants scheme: HTTPS, or a Host in httpHeaders. The ${fields[kind]} sends the pod's address as the Host.`,
    });
  }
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

function redirected({ pod }: PodContainer, kind: ProbeKind, { httpGet }: Probe, failure: string): Finding | undefined {
  const [, url, scheme, port] = /Get "((https?):\/\/[^/"]*:(\d+)[^"]*)"/.exec(failure) ?? [];
  if (!httpGet || !url) return undefined;
  const isSame =
    scheme === (httpGet.scheme ?? 'HTTP').toLowerCase() &&
    (typeof httpGet.port === 'string' || httpGet.port === Number(port));
  return isSame && !/after \d+ redirects/.test(failure)
    ? undefined
    : failing(pod, 'ProbeRedirected', `redirects its probe to ${url}, where the probe fails`, {
        next: `Give the ${fields[kind]} a path that the program does not redirect, or the header X-Forwarded-Proto: https.`,
      });
}

function* wrongCommand(
  { pod, spec }: PodContainer,
  kind: ProbeKind,
  { exec }: Probe,
  failure: string,
): Reading<Finding | undefined> {
  const command = exec?.command?.join(' ') ?? '';
  const empty = spec.env?.find(({ name, valueFrom }) => valueFrom && command.includes(`$(${name})`))?.name;
  if (empty)
    return failing(
      pod,
      'ProbeCommandWrong',
      `probes with $(${empty}), which is empty there: probes do not expand variables with valueFrom`,
      { next: `Run the command with sh -c, and write "$${empty}".` },
    );
  if (exec && /NOAUTH|authentication required|no password supplied/i.test(failure))
    return failing(pod, 'ProbeCommandWrong', 'probes without the password that its program demands', {
      next: `Pass the password in the command of the ${fields[kind]}.`,
    });
  const listeners = exec && isNetworkError(failure) ? yield* listenersOf(pod) : undefined;
  const port = addressesIn(`${failure.slice(0, 1000)} ${command}`).find(
    (each) => isLoopback(each.host) && each.port,
  )?.port;
  if (!listeners?.length || !port) return undefined;
  const own = listeners.filter((each) => each.port === port);
  if (own.length === 0)
    return (yield* closedPort(pod, port, 'TCP', `the port in the command of the ${fields[kind]}`))?.[0];
  return /::1\b/.test(failure) && !own.some(({ address }) => address.includes(':'))
    ? failing(pod, 'ProbeHostWrong', 'probes localhost by IPv6, but its program listens only on IPv4', {
        next: `Write 127.0.0.1 in the ${fields[kind]}.`,
      })
    : undefined;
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
    /statuscode: 429/,
    'ProbeRateLimited',
    'applies its rate limit to its probe',
    'Exempt the path of the PROBE from the limit.',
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
    /executable file not found|exec: .{0,200}no such file|sh: .{0,200}not found/,
    'ProbeCommandNotFound',
    'probes with a program that its image does not have',
    'Correct the command of the PROBE, or use httpGet or tcpSocket.',
  ],
];

function wrongRequest({ pod }: PodContainer, kind: ProbeKind, failure: string): Finding | undefined {
  if (/exec: "[^" ]+ [^"]*": /.test(failure))
    return failing(pod, 'ProbeCommandWrong', 'has a whole command line as the name of the program of its probe', {
      next: 'Write the program and each argument as separate items, or run the line with sh -c.',
    });
  const [, reason, message = '', next = ''] = requestErrors.find(([pattern]) => pattern.test(failure)) ?? [];
  return reason ? failing(pod, reason, message, { next: next.replace('PROBE', fields[kind]) }) : undefined;
}

function tooLittleTime(
  { pod, spec }: PodContainer,
  kind: ProbeKind,
  probe: Probe,
  failure: string,
  lastWords = '',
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
  if (kind === 'Readiness' || (kind === 'Liveness' && spec.startupProbe)) return [];
  const seconds = initialDelaySeconds + periodSeconds * failureThreshold;
  if (!/refused/.test(failure)) {
    const message = `is still starting after the ${seconds} s that its probe allows`;
    const next = 'Allow the start more time in a startupProbe.';
    return /loading|starting|initiali[sz]|warming|recover|migrat|no response|rejecting conn/i.test(
      `${failure} ${lastWords}`,
    )
      ? [failing(pod, 'NotStartedInTime', message, { isGuess: true, next })]
      : [];
  }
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
