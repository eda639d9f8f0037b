import { getCondition } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { fromUtf8, messageOf } from '@trireme/base';
import { type CancelSignal, readBody, type Time } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import { nodeEvidenceRoute, readLines } from '@trireme/telemetry/queries';
import { type NodeAccess, sendToKubelet } from '../handlers/proxy/kubelet.ts';

const answerMs = 5000;
/** A node sends an empty line every few seconds while it works. */
const silenceMs = 20_000;

/** The lines of a kubelet's answer. */
export interface NodeAnswer {
  readonly node: string;
  /** The next lines, possibly none. Rejects with a message for users, also at the end of the answer. */
  next(): Promise<readonly string[]>;
  close(): void;
}

/** Sends the request at once. */
export function askNode(
  core: NodeAccess & { readonly time: Time },
  node: Node,
  path: string,
  signal: CancelSignal,
): NodeAnswer {
  const { name } = node.metadata;
  const ending = new AbortController();
  const within = <T>(limitMs: number, work: Promise<T>): Promise<T> =>
    withTimeout(core.time, limitMs, work, () => {
      throw new Error(`it did not answer within ${limitMs / 1000} seconds`);
    });
  const open = async (): Promise<AsyncGenerator<readonly string[]>> => {
    // Otherwise each query would wait for a machine that is off.
    if (getCondition(node.status?.conditions, 'Ready')?.status === 'Unknown')
      throw new Error('it is down: its kubelet has stopped reporting');
    const { status, body } = await sendToKubelet(core, name, {
      method: 'GET',
      path,
      headers: {},
      signal: ending.signal,
    }).catch((cause: unknown) => {
      throw new Error(`it is unreachable: ${messageOf(cause)}`, { cause });
    });
    if (status === 200) return readLines(body);
    const text = fromUtf8((await readBody(body, 4096)) ?? new Uint8Array()).trim();
    if (status === 404 && path.startsWith(`/${nodeEvidenceRoute}`))
      throw new Error("its kubelet keeps no evidence: it is of an earlier release, or not Trireme's");
    if (status === 404) throw new Error('its release keeps no usage and logs; upgrade it, or use kubectl');
    throw new Error(status === 409 ? text : `its kubelet answered ${status}: ${text}`);
  };
  const opened = within(answerMs, open());
  const close = (): void => {
    signal.removeEventListener('abort', close);
    ending.abort();
    opened.then((lines) => lines.return(undefined)).catch(() => undefined);
  };
  opened.catch(close);
  signal.addEventListener('abort', close);
  if (signal.aborted) close();
  return {
    node: name,
    async next() {
      const read = (await opened).next().catch((cause: unknown) => {
        throw new Error(`its answer broke off: ${messageOf(cause)}`, { cause });
      });
      const next = await within(silenceMs, read);
      if (next.done) throw new Error('its answer broke off');
      return next.value;
    },
    close,
  };
}
