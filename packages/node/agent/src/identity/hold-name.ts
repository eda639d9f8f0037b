import { isStatus } from '@trireme/api-machinery';
import type { TaskGroup } from '@trireme/async';
import { CodedError, createDeferred, hasCode, messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { type caAnnotation, isRemovedStatus, machineRemoved, nodeKeyAnnotation } from '@trireme/membership';
import { type Logger, sleep, type Time } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';

export interface HeldName {
  /** Resolves when the cluster confirms that this machine owns the name. Rejects with 'name-taken' if another machine does, or with 'machine-removed'. */
  readonly confirmed: Promise<void>;
  /** Resolves with the reason when another machine has taken over the name. */
  readonly lost: Promise<Error>;
}

export type NodeMarks = Readonly<Record<typeof nodeKeyAnnotation | typeof caAnnotation, string>>;

const everyMs = 10_000;
const retryMs = 500;

/**
 * Makes sure that only one machine acts as the node. An administrator may give the name of a machine that seemed dead to another
 * machine. If the first one comes back, its certificate is still valid, and both would run the node's pods.
 */
export function holdName(
  deps: {
    readonly client: ApiClient;
    readonly time: Time;
    readonly logger: Logger;
    readonly tasks: Pick<TaskGroup, 'start'>;
  },
  nodeName: string,
  /** Annotations that a new Node gets: the machine's key, and the mark of its CA. */
  marks: () => NodeMarks,
): HeldName {
  const confirmed = createDeferred<void>();
  const lost = createDeferred<Error>();
  deps.tasks.start("hold the node's name", async (signal) => {
    let isFirst = true;
    while (!signal.aborted) {
      try {
        await checkName(deps.client, nodeName, marks());
        isFirst = false;
        confirmed.resolve();
      } catch (error) {
        if (isNameLost(error)) {
          if (isFirst) confirmed.reject(error);
          else lost.resolve(error);
          return;
        }
        deps.logger.log('debug', "cannot check the owner of the node's name", {
          node: nodeName,
          error: messageOf(error),
        });
      }
      await sleep(deps.time, isFirst ? retryMs : everyMs, signal);
    }
  });
  return { confirmed: confirmed.promise, lost: lost.promise };
}

export const isNameLost = (error: unknown): error is CodedError =>
  hasCode(error, 'name-taken') || hasCode(error, 'machine-removed');

async function checkName(client: ApiClient, nodeName: string, marks: NodeMarks): Promise<void> {
  const resource = client.resource(nodes);
  try {
    const owner = (await resource.get({ name: nodeName })).metadata.annotations?.[nodeKeyAnnotation];
    if (owner === marks[nodeKeyAnnotation]) return;
    if (owner !== undefined) {
      throw new CodedError(
        'name-taken',
        `the name "${nodeName}" was given to another machine. Join with another --node-name, or delete the Node and start this agent again`,
      );
    }
    // The kubelet or an older version created the Node, which does not name its owner yet.
    const body = { metadata: { annotations: marks } };
    await resource.patch({ name: nodeName }, { type: 'merge', body });
  } catch (error) {
    if (isRemovedStatus(error)) throw machineRemoved();
    // The kubelet will register the node again, and the next check finds it.
    if (!isStatus(error, 'NotFound')) throw error;
  }
}
