import { withTimeout } from '@trireme/async';
import { CodedError, fromUtf8 } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { ContainerRuntime, Timers } from '@trireme/ports';
import { claimNameOf, containersOf } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUidOf } from './pod-pauses.ts';

/** The pods of this node that can write to a claim, which is NAMESPACE/NAME. */
export interface ClaimPods {
  writers(claim: string): Promise<readonly Writer[]>;
  /** Runs the command in this variable, in each running container that has it. Throws if one fails, or if none has it. */
  runCommand(writers: readonly Writer[], variable: string): Promise<void>;
}

export interface Writer {
  readonly uid: string;
  readonly pod: Pod;
  /** Those that run. */
  readonly containers: readonly { readonly id: string; readonly name: string }[];
}

/** A claim only chooses among the commands that the author of the pod has offered. So editing a claim gives no right to exec. */
const commandPrefix = 'TRIREME_BACKUP_';
const commandSeconds = 600;
const listMs = 30_000;

export function createClaimPods(
  { time, client, runtime }: { readonly time: Timers; readonly client: ApiClient; readonly runtime: ContainerRuntime },
  nodeName: string,
): ClaimPods {
  const list = (signal: AbortSignal) =>
    client.resource(pods).listAll({ fieldSelector: `spec.nodeName=${nodeName}`, signal });
  return {
    async writers(claim) {
      const { items } = await withTimeout(time, listMs, list, () => {
        throw new CodedError('not-ready', `list the pods of ${claim}: no server answers`);
      });
      const running = (await runtime.listContainers()).filter(({ state }) => state === 'running');
      return items
        .filter((pod) => canWrite(pod, claim))
        .map((pod) => {
          const { uid = '' } = pod.metadata;
          return { uid, pod, containers: running.filter((each) => podUidOf(each) === uid) };
        });
    },
    async runCommand(writers, variable) {
      const runs = commandsOf(writers, variable).map(async ({ id, place, words }) => {
        const { exitCode, stderr } = await runtime.execSync(id, words, commandSeconds);
        if (exitCode !== 0)
          throw new CodedError(
            'command-failed',
            `it ended with ${exitCode} in ${place}: ${fromUtf8(stderr).trim().slice(-500)}`,
          );
      });
      await Promise.allSettled(runs);
      await Promise.all(runs);
    },
  };
}

function canWrite({ metadata: { namespace, name }, spec }: Pod, claim: string): boolean {
  return (spec.volumes ?? []).some(
    (volume) => `${namespace}/${claimNameOf(volume, name) ?? ''}` === claim && !volume.persistentVolumeClaim?.readOnly,
  );
}

/** Only a `value` counts: other people may be able to edit the source of a `valueFrom`. */
export function commandsOf(writers: readonly Writer[], variable: string) {
  if (!variable.startsWith(commandPrefix))
    throw new CodedError(
      'no-command',
      `the claim must name a variable of a container that begins with ${commandPrefix}`,
    );
  const commands = writers.flatMap(({ pod, containers }) =>
    containers.flatMap(({ id, name }) => {
      const { env } = containersOf(pod.spec).find((each) => each.name === name) ?? {};
      const text = env?.findLast((each) => each.name === variable)?.value;
      if (!text) return [];
      const words = /^\[\s*"[^"]*"\s*[,\]]/.test(text)
        ? (JSON.parse(text) as unknown[]).map(String)
        : ['sh', '-c', text];
      return [{ id, place: `${pod.metadata.name}/${name}`, words }];
    }),
  );
  if (commands.length > 0) return commands;
  throw new CodedError(
    'no-command',
    'no running container of a pod that can write to the claim has a value for this variable',
  );
}
