import { parseTime } from '@trireme/api-machinery';
import type { HttpRequest, HttpResponse, NodeFiles, Time } from '@trireme/ports';
import { containerStatusesOf } from '@trireme/rules/pods';
import { findContainer } from '../../identity.ts';
import { type PodPaths, podLogDirectory } from '../../pod-paths.ts';
import type { ObservedContainer } from '../../sync/observed.ts';
import type { PodWorker } from '../pods/pod-worker.ts';
import type { RuntimeView } from '../runtime/runtime-view.ts';
import { streamLog } from './container-log.ts';
import { HttpRefusal, integer, isTrue } from './http-answers.ts';

export interface LogDeps {
  readonly files: NodeFiles;
  readonly time: Time;
  readonly view: RuntimeView;
  readonly settings: PodPaths;
}

/** GET /containerLogs/{namespace}/{pod}/{container} */
export async function answerLogs(
  deps: LogDeps,
  worker: PodWorker,
  container: string,
  query: URLSearchParams,
  request: HttpRequest,
): Promise<HttpResponse> {
  const instance = await instanceOf(deps, worker, container, isTrue(query, 'previous'));
  const options = {
    follow: isTrue(query, 'follow'),
    tailLines: integer(query, 'tailLines', 0),
    timestamps: isTrue(query, 'timestamps'),
    limitBytes: integer(query, 'limitBytes', 1),
    sinceMs: sinceOf(query, deps.time.now()),
  };
  const path = instance.logPath.startsWith('/')
    ? instance.logPath
    : `${podLogDirectory(deps.settings, worker.pod)}/${instance.logPath}`;
  const isRunning = async (): Promise<boolean> => {
    const observed = await deps.view.known(worker.uid);
    return observed?.containers.find(({ id }) => id === instance.id)?.state === 'running';
  };
  const body = streamLog(deps, { path, isRunning }, options, request.signal);
  return { status: 200, headers: { 'content-type': 'text/plain' }, body };
}

function sinceOf(query: URLSearchParams, nowMs: number): number | undefined {
  const seconds = integer(query, 'sinceSeconds', 1);
  if (seconds !== undefined) return nowMs - seconds * 1000;
  const text = query.get('sinceTime');
  if (!text) return undefined;
  const ms = parseTime(text);
  if (ms === undefined) throw new HttpRefusal(400, `invalid value for sinceTime: "${text}"`);
  return ms;
}

/** The instance of the container whose log the client asks for. Instances begin with the newest. */
async function instanceOf(
  { view }: LogDeps,
  worker: PodWorker,
  name: string,
  previous: boolean,
): Promise<ObservedContainer> {
  const pod = worker.pod.metadata.name;
  if (!findContainer(worker.pod, name)) throw new HttpRefusal(404, `container ${name} not found in pod ${pod}`);
  const observed = await view.observe(worker.uid);
  const instances = (observed?.containers ?? []).filter((container) => container.name === name);
  const [latest] = instances;
  if (!previous && latest && latest.state !== 'created') return latest;
  const ended = instances.filter((instance) => instance.state === 'exited');
  // For a container that waits for its restart, the newest instance has ended, and the one before is `previous`.
  const [last] = latest?.state === 'running' || latest?.state === 'created' ? ended : ended.slice(1);
  if (last) return last;
  if (previous) throw new HttpRefusal(400, `previous terminated container "${name}" in pod "${pod}" not found`);
  throw new HttpRefusal(400, `container "${name}" in pod "${pod}" is waiting to start: ${waitingText(worker, name)}`);
}

function waitingText(worker: PodWorker, name: string): string {
  const statuses = containerStatusesOf(worker);
  const reason = statuses.find((status) => status.name === name)?.state?.waiting?.reason ?? 'ContainerCreating';
  if (reason === 'ErrImagePull') return "image can't be pulled";
  return reason === 'ImagePullBackOff' ? 'trying and failing to pull image' : reason;
}
