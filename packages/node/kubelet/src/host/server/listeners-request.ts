import { fromUtf8, parseListening } from '@trireme/base';
import type { HttpResponse, NodeFiles } from '@trireme/ports';
import type { PodListener, PodListenerList } from '@trireme/rules/pods';
import type { PodSettings } from '../../sandbox/sandbox-config.ts';
import type { PodWorker } from '../pods/pod-worker.ts';
import { readPodGroups } from '../stats/pod-groups.ts';
import { HttpRefusal, jsonAnswer } from './http-answers.ts';
import type { StreamDeps } from './stream-request.ts';

export interface ListenersDeps extends Pick<StreamDeps, 'view'> {
  readonly files: NodeFiles;
  readonly settings: PodSettings;
}

const tables = [
  ['tcp', 'TCP'],
  ['tcp6', 'TCP'],
  ['udp', 'UDP'],
  ['udp6', 'UDP'],
] as const;

/** Some hundred rows. The kernel lists listening sockets before connections. */
const maxTableBytes = 65_536;

/** Handles GET /listeners/{namespace}/{pod}. It reads the tables of the kernel, so the pod notices nothing. */
export async function answerListeners(
  { files, settings, view }: ListenersDeps,
  { pod, uid }: PodWorker,
): Promise<HttpResponse> {
  const unknown = new HttpRefusal(400, `the node cannot see the sockets of pod ${pod.metadata.name}`);
  // The sockets of the node are not the pod's to show, and another runtime can have a network stack of its own.
  if (pod.spec.hostNetwork || pod.spec.runtimeClassName) throw unknown;
  const observed = await view.observe(uid);
  const groups = observed && (await readPodGroups(files, settings.rootCgroup, { ...observed, containers: [] }));
  const [processId] = groups?.sandbox?.usage.processIds ?? [];
  if (processId === undefined) throw unknown;
  const found = new Map<string, PodListener>();
  for (const [name, protocol] of tables) {
    const table = await files.readFile(`/proc/${processId}/net/${name}`, maxTableBytes);
    // A kernel without IPv6 has no tcp6. Without tcp, the process has ended.
    if (!table && name === 'tcp') throw unknown;
    for (const { address, port } of table ? parseListening(fromUtf8(table), protocol) : [])
      found.set(`${protocol} ${address} ${port}`, { protocol, address, port });
  }
  return jsonAnswer({ items: [...found.values()] } satisfies PodListenerList);
}
