import { fromUtf8, hasCode, messageOf } from '@trireme/base';
import type { EventRecorder } from '@trireme/client';
import type { ContainerRuntime, ProbeOutcome, Prober, Time, Timer } from '@trireme/ports';
import type { Container, Pod, Probe } from '@trireme/schema/types/core/v1';
import { expandAll } from '../../container/expansion.ts';
import { containerReference, podContainers, podUid } from '../../identity.ts';
import { type ContainerNotes, pageText } from '../../records/container-notes.ts';
import type { ObservedContainer, ObservedPod } from '../../sync/observed.ts';
import {
  firstProbeAtMs,
  hasStarted,
  initialProbeState,
  type ProbeKind,
  type ProbeState,
  type ProbeVerdict,
  type ProbeVerdicts,
  probeKinds,
  probeOf,
  probePeriodMs,
  probeTimeoutMs,
  recordOutcome,
} from '../../sync/probe-state.ts';
import type { SimulatedNodeHooks } from '../simulated-node-hooks.ts';
import type { ProbeMetrics, ProbeSubject } from './probe-metrics.ts';
import { httpProbeOf, portNumber } from './probe-target.ts';

/** Runs the probes of one pod's containers, each with its own period. */
export interface ProbeRunner {
  /** Starts the probes of containers that run now, and stops all others. */
  sync(pod: Pod, observed: ObservedPod, podIp: string, isEnding: boolean): void;
  stop(): void;
}

export interface ProbeDeps {
  readonly runtime: ContainerRuntime;
  readonly prober: Prober;
  readonly notes: ContainerNotes | undefined;
  readonly wasPaused?: ((podUid: string, sinceMs: number) => boolean) | undefined;
  readonly simulatedNode?: SimulatedNodeHooks | undefined;
  readonly time: Time;
  readonly recorder: EventRecorder;
  readonly probeMetrics: Omit<ProbeMetrics, 'text'>;
}

/** Verdicts are kept by the caller, by container id. */
export interface ProbeVerdictStore {
  verdictsOf(containerId: string): ProbeVerdicts | undefined;
  onVerdict(containerId: string, kind: ProbeKind, verdict: ProbeVerdict): void;
}

interface Subject {
  readonly pod: Pod;
  readonly container: Container;
  readonly observed: ObservedContainer;
  readonly podIp: string;
}

interface RunningProbe {
  readonly kind: ProbeKind;
  readonly probe: Probe;
  subject: Subject;
  state: ProbeState;
  timer: Timer | undefined;
  isStopped: boolean;
}

export function createProbeRunner(deps: ProbeDeps, { verdictsOf, onVerdict }: ProbeVerdictStore): ProbeRunner {
  const { time, probeMetrics } = deps;
  /** By container id and kind of probe. */
  const running = new Map<string, RunningProbe>();
  /** By container name and kind of probe. */
  const counted = new Map<string, ProbeSubject>();

  const schedule = (entry: RunningProbe, delayMs = untilFirst(entry, time.now())): void => {
    entry.timer = time.after(Math.max(0, delayMs), () => void run(entry));
  };

  const run = async (entry: RunningProbe): Promise<void> => {
    const { kind, probe, subject } = entry;
    // Liveness and readiness probes begin after the startup probe has succeeded.
    if (kind === 'startup' || hasStarted(subject.container, verdictsOf(subject.observed.id))) {
      const startedMs = time.monotonic();
      const outcome = await runProbe(deps, entry);
      if (entry.isStopped) return;
      if (outcome.result !== 'success' && deps.wasPaused?.(podUid(subject.pod), startedMs))
        return schedule(entry, probePeriodMs(probe));
      const measured = { ...subjectOf(subject), type: kindNames[kind] };
      counted.set(`${measured.container}/${kind}`, measured);
      probeMetrics.observe(measured, resultNames[outcome.result], (time.monotonic() - startedMs) / 1000);
      report(deps, subject, kind, outcome);
      // An error says nothing about the container: a restart of the runtime must not get containers killed.
      if (outcome.result !== 'error') judge(entry, outcome);
    }
    if (!entry.state.done && !entry.isStopped) schedule(entry, probePeriodMs(probe));
  };

  const judge = (entry: RunningProbe, outcome: ProbeOutcome): void => {
    const { kind, probe, subject } = entry;
    const { id } = subject.observed;
    const before = entry.state.verdict;
    entry.state = recordOutcome(entry.state, kind, probe, outcome.result);
    const { verdict } = entry.state;
    if (verdict !== before || verdictsOf(id)?.[kind] !== verdict) onVerdict(id, kind, verdict);
    // A started container becomes ready at once, and not after the rest of a period.
    const readiness = kind === 'startup' && verdict === 'success' && running.get(`${id}/readiness`);
    if (!readiness || readiness.state.streak) return;
    readiness.timer?.cancel();
    schedule(readiness);
  };

  const start = (key: string, kind: ProbeKind, probe: Probe, subject: Subject): void => {
    const state = initialProbeState(kind, verdictsOf(subject.observed.id)?.[kind]);
    const entry: RunningProbe = { kind, probe, subject, state, timer: undefined, isStopped: false };
    running.set(key, entry);
    if (!state.done) schedule(entry);
  };

  const stopAllBut = (wanted: ReadonlySet<string>): void => {
    for (const [key, entry] of running) {
      if (wanted.has(key)) continue;
      entry.isStopped = true;
      entry.timer?.cancel();
      running.delete(key);
    }
  };

  return {
    sync(pod, observed, podIp, isEnding) {
      const wanted = new Set<string>();
      for (const { subject, kind, probe } of probesOf(pod, observed, podIp, isEnding)) {
        const key = `${subject.observed.id}/${kind}`;
        wanted.add(key);
        const known = running.get(key);
        if (known) known.subject = subject;
        else start(key, kind, probe, subject);
      }
      stopAllBut(wanted);
    },
    stop() {
      stopAllBut(new Set());
      for (const subject of counted.values()) probeMetrics.forget(subject);
    },
  };
}

const untilFirst = ({ probe, subject }: RunningProbe, nowMs: number): number =>
  firstProbeAtMs(probe, subject.observed.startedAtMs) - nowMs;

/** The probes of the running containers. */
function probesOf(pod: Pod, observed: ObservedPod, podIp: string, isEnding: boolean) {
  return podContainers(pod).flatMap(({ container, kind: role }) => {
    const own = observed.containers.find(({ name, state }) => name === container.name && state === 'running');
    if (role === 'init' || !own) return [];
    const subject: Subject = { pod, container, observed: own, podIp };
    return probeKinds.flatMap((kind) => {
      const probe = probeOf(container, kind);
      // Clients need to know whether an ending pod is still ready. It need not be restarted.
      return probe && (!isEnding || kind === 'readiness') ? [{ subject, kind, probe }] : [];
    });
  });
}

type Outcome = ProbeOutcome | { readonly result: 'error'; readonly output: string };

const resultNames = { success: 'successful', failure: 'failed', error: 'unknown' } as const;

function subjectOf({ pod, container }: Subject): Omit<ProbeSubject, 'type'> {
  const { name: podName = '', namespace = '' } = pod.metadata;
  return { container: container.name, pod: podName, namespace, uid: podUid(pod) };
}

const kindNames: Readonly<Record<ProbeKind, string>> = {
  startup: 'Startup',
  liveness: 'Liveness',
  readiness: 'Readiness',
};

function report({ recorder }: ProbeDeps, { pod, container }: Subject, kind: ProbeKind, outcome: Outcome): void {
  const warn = (reason: string, text: string): void =>
    recorder.event(containerReference(pod, container.name), 'Warning', reason, `${kindNames[kind]} probe ${text}`);
  if (outcome.result !== 'success') {
    warn('Unhealthy', `${outcome.result === 'error' ? 'errored' : 'failed'}: ${outcome.output}`);
  } else if (outcome.warning) warn('ProbeWarning', `warning: ${outcome.warning}`);
}

async function runProbe(
  { runtime, prober, simulatedNode, notes }: ProbeDeps,
  { subject, probe, kind }: RunningProbe,
): Promise<Outcome> {
  const { container, podIp } = subject;
  if (simulatedNode) return simulatedNode.probe(subject.pod, container, kind);
  const timeoutMs = probeTimeoutMs(probe);
  if (probe.exec) return runExec(runtime, subject, probe.exec.command ?? [], timeoutMs);
  if (probe.httpGet) {
    const request = httpProbeOf(probe.httpGet, container, podIp, timeoutMs);
    if (!request) return { result: 'failure', output: `couldn't find port: ${probe.httpGet.port}` };
    const outcome = await prober.http(request);
    // Otherwise the author of a pod could read the pages of other servers through the kubelet.
    if (!probe.httpGet.host && !subject.pod.spec.hostNetwork)
      notes?.add(podUid(subject.pod), {
        name: container.name,
        [`${kind}Page`]: outcome.page && pageText(outcome.page),
      });
    return outcome;
  }
  if (probe.tcpSocket) {
    const port = portNumber(probe.tcpSocket.port, container);
    if (port === undefined) return { result: 'failure', output: `couldn't find port: ${probe.tcpSocket.port}` };
    return prober.tcp({ host: probe.tcpSocket.host || podIp, port, timeoutMs });
  }
  if (probe.grpc) {
    return prober.grpc({ host: podIp, port: probe.grpc.port, service: probe.grpc.service ?? '', timeoutMs });
  }
  return { result: 'failure', output: `missing probe handler for container ${container.name}` };
}

const maxOutputChars = 10_240;

async function runExec(
  runtime: ContainerRuntime,
  { observed, container }: Subject,
  words: readonly string[],
  timeoutMs: number,
): Promise<Outcome> {
  // As upstream, only values that stand in the pod count. A variable with `valueFrom` is empty.
  const values = new Map(container.env?.map(({ name, value = '' }) => [name, value]));
  let command = words;
  const seconds = Math.max(1, Math.ceil(timeoutMs / 1000));
  try {
    command = expandAll(words, values);
    const { exitCode, stdout, stderr } = await runtime.execSync(observed.id, command, seconds);
    const output = `${fromUtf8(stdout)}${fromUtf8(stderr)}`.slice(0, maxOutputChars);
    return { result: exitCode === 0 ? 'success' : 'failure', output };
  } catch (error) {
    if (hasCode(error, 'timeout')) {
      return { result: 'failure', output: `command timed out: "${command.join(' ')}" timed out after ${seconds}s` };
    }
    return { result: 'error', output: `run a probe in container ${container.name}: ${messageOf(error)}` };
  }
}
