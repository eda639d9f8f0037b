import type { Pod } from '@trireme/schema/types/core/v1';
import { type Finding, failing } from '../finding.ts';
import { listenersOf, type Reading } from '../reads.ts';
import { listed } from '../wording.ts';
import { isLoopback } from './addresses-in.ts';

/**
 * Why the pod's address accepts nothing at the port: empty if a program listens there, undefined if its node does not tell.
 * `setting`: the field that names the port.
 */
export function* closedPort(
  pod: Pod,
  port: number,
  protocol: string,
  setting: string,
): Reading<readonly Finding[] | undefined> {
  const listeners = protocol === 'SCTP' ? undefined : yield* listenersOf(pod);
  if (!listeners) return undefined;
  const atPort = listeners.filter((each) => each.port === port && each.protocol === protocol);
  if (atPort.some(({ address }) => !isLoopback(address))) return [];
  if (atPort[0]) {
    return [
      failing(
        pod,
        'ListensOnLoopback',
        `listens on port ${port} only at ${atPort[0].address}, which nothing outside the pod can reach`,
        {
          next: 'Make the program listen on all addresses: 0.0.0.0 or ::.',
        },
      ),
    ];
  }
  const others = new Set(
    listeners.map((each) => `${each.port}/${each.protocol}${isLoopback(each.address) ? ' (loopback)' : ''}`),
  );
  return [
    failing(pod, 'NotListening', `does not listen on port ${port}/${protocol}`, {
      details: [others.size > 0 ? `it listens on: ${listed([...others])}` : 'it listens on no port'],
      next:
        others.size > 0
          ? `Correct ${setting}, or the port of the program.`
          : `Find in the log why the program does not listen.${pod.spec.containers.some(({ readinessProbe }) => readinessProbe) ? '' : ' The pod has no readinessProbe, so it gets connections while it still starts.'}`,
    }),
  ];
}
