import { cidrContains, parseCidr, parseIp } from '@trireme/base';
import { isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { nodes, pods, servicecidrs, services } from '@trireme/schema/resources';
import type { Pod, Service, ServicePort } from '@trireme/schema/types/core/v1';
import { distinct, type Finding, failing } from '../finding.ts';
import { missingPort } from '../general/follow-references.ts';
import type { Inquiry } from '../inquiry.ts';
import { collect, list, listenersOf, type Reading, servedResources } from '../reads.ts';
import { listed, present, titleOf } from '../wording.ts';
import { type Address, isLoopback } from './addresses-in.ts';
import { type Backend, backendsOf, podsOf, samplesOf } from './endpoints.ts';
import { closedPort } from './listening.ts';
import { deniedConnection } from './policies.ts';
import { dnsObstacles, resolveName } from './resolve-name.ts';

/** The verdict on a connection. */
export interface Reach {
  readonly causes: readonly Finding[];
  /** The steps that were passed, and those that could not be checked. */
  readonly steps: readonly string[];
}

/** Follows a connection from a pod through DNS, the Service, its endpoints and the policies, to the socket. It sends nothing. */
export function* reach(from: Pod, { host, port }: Address, inquiry: Inquiry): Reading<Reach> {
  if (isLoopback(host)) return yield* reachItself(from, host, port);
  if (parseIp(host)) return yield* reachAddress(from, host, port, inquiry);
  if (from.spec.hostAliases?.some(({ hostnames }) => hostnames?.includes(host)))
    return { causes: [], steps: [`not checked: ${host} is one of the pod's hostAliases`] };
  const resolved = yield* resolveName(from, host);
  if (resolved.type === 'failure') return { causes: resolved.causes, steps: [] };
  if (resolved.type === 'unknown') return { causes: [], steps: [`not checked: the Service of ${host} cannot be read`] };
  const dns = yield* dnsObstacles(from, inquiry);
  const rest =
    resolved.type === 'service'
      ? yield* reachService(from, resolved.service, port, inquiry)
      : yield* reachOutside(from, undefined, port);
  const name =
    resolved.type === 'service'
      ? `DNS: ${host} is ${titleOf(resolved.service)} in ${resolved.service.metadata.namespace}`
      : `not checked: whether ${host}, which is no name of the cluster, exists`;
  return { causes: [...dns, ...rest.causes], steps: [name, ...rest.steps] };
}

function* reachItself(from: Pod, host: string, port: number | undefined): Reading<Reach> {
  if (from.spec.hostNetwork || port === undefined)
    return { causes: [], steps: [`not checked: what listens at ${host}`] };
  const listeners = yield* listenersOf(from);
  const isListening = listeners?.some((each) => each.port === port);
  if (!isListening && from.status?.phase === 'Pending') {
    const early = failing(
      from,
      'ConnectsToItself',
      `connects to ${host}:${port} in an init container, but its other containers start only after that one`,
      {
        next: 'Move the container that serves this port to the top of initContainers, with restartPolicy: Always. To reach another pod, use its Service.',
      },
    );
    return { causes: [early], steps: [] };
  }
  const isDeclared = from.spec.containers.some(({ ports }) =>
    ports?.some(({ containerPort }) => containerPort === port),
  );
  if (isListening ?? (isDeclared || from.spec.containers.length > 1))
    return { causes: [], steps: [`${host} is the pod itself`] };
  const cause = failing(
    from,
    'ConnectsToItself',
    `connects to ${host}:${port}, which is the pod itself, and has no such port`,
    {
      details: present(
        listeners && `it listens on: ${listed([...new Set(listeners.map((each) => String(each.port)))])}`,
      ),
      next: 'To reach another pod, use the name of its Service. For a program in this pod, correct the port.',
    },
  );
  return { causes: [cause], steps: [] };
}

function* reachAddress(from: Pod, address: string, port: number | undefined, inquiry: Inquiry): Reading<Reach> {
  for (const namespace of [from.metadata.namespace, undefined]) {
    const service = (yield* list(services, { namespace }))?.find(({ spec }) => spec?.clusterIPs?.includes(address));
    if (service) return yield* reachService(from, service, port, inquiry);
  }
  const pod = (yield* list(pods, { fieldSelector: `status.podIP=${address}` }))?.find(
    (each) => !each.spec.hostNetwork && !isPodTerminal(each),
  );
  if (pod) return yield* reachPod(from, pod, port, inquiry);
  const stale = yield* staleAddress(from, address);
  return stale ? { causes: [stale], steps: [] } : yield* reachOutside(from, address, port);
}

/** A guess for an address without an owner, if it is in the ranges of the cluster. */
function* staleAddress(from: Pod, address: string): Reading<Finding | undefined> {
  const ip = parseIp(address);
  if (!ip || !(yield* list(services)) || !(yield* list(pods, { fieldSelector: `status.podIP=${address}` })))
    return undefined;
  const has = (ranges: readonly string[] = []): boolean => ranges.some((range) => cidrContains(parseCidr(range), ip));
  const isOfPod = (yield* list(nodes))?.some(({ spec }) => has(spec?.podCIDRs));
  const isServed = (yield* servedResources()).some(({ kind }) => kind === servicecidrs.kind);
  if (!isOfPod && !(isServed && (yield* list(servicecidrs))?.some(({ spec }) => has(spec?.cidrs)))) return undefined;
  return failing(
    from,
    'StaleAddress',
    `connects to ${address}, which no ${isOfPod ? 'pod' : 'Service'} has now: the program keeps an old address`,
    {
      isGuess: true,
      next: 'Use the name of a Service. If the program looks names up only at its start, restart it, and let it look them up again.',
    },
  );
}

function* reachOutside(from: Pod, address: string | undefined, port: number | undefined): Reading<Reach> {
  const denials = yield* deniedConnection(from, { address }, { port, protocol: 'TCP' });
  return { causes: denials ?? [], steps: [...policyStep(denials), 'not checked: the network outside the cluster'] };
}

function* reachService(from: Pod, service: Service, port: number | undefined, inquiry: Inquiry): Reading<Reach> {
  const { ports = [], clusterIP, type, internalTrafficPolicy } = service.spec ?? {};
  const isHeadless = clusterIP === 'None';
  const wrongPort = port === undefined || isHeadless ? [] : missingPort(service, port, 'the client');
  if (wrongPort.length > 0) return { causes: wrongPort, steps: [] };
  const circle = yield* waitsForItself(from, service);
  if (circle) return { causes: [circle], steps: [] };
  // What listens is checked below, for the port of this connection alone.
  const troubles = (yield* inquiry.follow(service)).filter(
    ({ reason }) => !['PortNotServed', 'SelectorTooWide'].includes(reason),
  );
  if (type === 'ExternalName') return { causes: troubles, steps: ['not checked: the target of the alias'] };
  const chosen = ports.filter((each) => port === undefined || each.port === port);
  // The name of a headless Service leads to the pods, so nothing changes the port.
  const used: readonly (ServicePort | number)[] = isHeadless && port !== undefined ? [port] : chosen;
  const verdicts = yield* collect(used, function* (servicePort): Reading<readonly Reach[]> {
    const { port: number, protocol = 'TCP' } =
      typeof servicePort === 'number' ? (chosen[0] ?? { port: servicePort }) : servicePort;
    const backends = yield* backendsOf(service, servicePort);
    const { nodeName } = from.spec;
    if (
      internalTrafficPolicy === 'Local' &&
      backends.length > 0 &&
      !backends.some((each) => each.nodeName === nodeName)
    ) {
      const cause = failing(
        service,
        'NoLocalEndpoints',
        `has internalTrafficPolicy: Local, and no ready endpoint on ${nodeName}`,
        {
          next: 'Run a pod of the Service on each node, or set internalTrafficPolicy: Cluster.',
        },
      );
      return [{ causes: [cause], steps: [] }];
    }
    const targets = listed(
      backends.map((each) => `${each.address}:${each.port}`),
      3,
    );
    const route = {
      causes: [],
      steps: [
        `port ${number}/${protocol} leads to: ${targets}${isHeadless ? ' (headless: targetPort does not apply)' : ''}`,
      ],
    };
    const setting = isHeadless ? 'the port in the client' : 'targetPort';
    const ends = yield* collect(samplesOf(backends), function* (backend) {
      return [yield* reachBackend(from, backend, protocol, setting)];
    });
    return [route, ...ends];
  });
  return {
    causes: distinct([...troubles, ...verdicts.flatMap(({ causes }) => causes)]),
    steps: [...new Set(verdicts.flatMap(({ steps }) => steps))],
  };
}

function* waitsForItself(from: Pod, service: Service): Reading<Finding | undefined> {
  const members = isPodReady(from) || service.spec?.publishNotReadyAddresses ? [] : ((yield* podsOf(service)) ?? []);
  if (members.some(isPodReady) || !members.some(({ metadata }) => metadata.uid === from.metadata.uid)) return undefined;
  return failing(
    service,
    'WaitsForItself',
    'leads only to ready pods, but its own pods need it before they are ready',
    {
      next: 'If the pods must find each other first, set publishNotReadyAddresses in the Service. Otherwise correct its selector.',
    },
  );
}

/** Without a port: the ports that the pod declares. */
export function* reachPod(from: Pod, pod: Pod, port: number | undefined, inquiry: Inquiry): Reading<Reach> {
  const troubles = yield* inquiry.follow(pod);
  const declared = pod.spec.containers
    .flatMap(({ ports = [] }) => ports)
    .filter((each) => port === undefined || each.containerPort === port);
  const ends = yield* collect<{ containerPort: number | undefined; protocol?: string | undefined }, Reach>(
    declared.length > 0 ? declared : [{ containerPort: port }],
    function* (each) {
      const backend = { pod, address: pod.status?.podIP, port: each.containerPort };
      return [yield* reachBackend(from, backend, each.protocol ?? 'TCP', 'the port in the client')];
    },
  );
  return {
    causes: distinct([...troubles, ...ends.flatMap(({ causes }) => causes)]),
    steps: [...new Set(ends.flatMap(({ steps }) => steps))],
  };
}

type Receiver = Pick<Backend, 'pod'> & { readonly address: string | undefined; readonly port: number | undefined };

function* reachBackend(from: Pod, { pod, address, port }: Receiver, protocol: string, setting: string): Reading<Reach> {
  const denials = yield* deniedConnection(from, { pod, address }, { port, protocol });
  const closed = pod && port !== undefined ? yield* closedPort(pod, port, protocol, setting) : undefined;
  return {
    causes: [...(denials ?? []), ...(closed ?? [])],
    steps: [
      ...policyStep(denials),
      ...present(
        !closed && 'not checked: whether a program listens there',
        pod && closed?.length === 0 && `${titleOf(pod)} listens on port ${port}`,
      ),
    ],
  };
}

function policyStep(denials: readonly Finding[] | undefined): readonly string[] {
  return present(
    !denials && 'not checked: network policies',
    denials?.length === 0 && 'no network policy denies the connection',
  );
}
