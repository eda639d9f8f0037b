import { isStatus } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { CodedError, emptyBytes, fromUtf8, mebibyte } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type ByteStream, type HttpTransport, readBody, sleep, type Time } from '@trireme/ports';
import { type TransferPass, type TransferState, type TransferVerb, transferPath } from '@trireme/rules/volumes';
import { joinStreams } from '@trireme/streaming';
import { refusal } from '../read-claims.ts';
import type { Site } from './move-record.ts';

interface CopyDeps {
  readonly transport: HttpTransport;
  readonly time: Time;
  note(text: string): void;
}

const longestPollMs = 1000;
const answerWithinMs = 60_000;
/** After a longer pass, another one shortens the outage. */
const shortPassMs = 30_000;

const pathOf = ({ node, volume, isReplicated, generation }: Site, verb: TransferVerb): string =>
  `/api/v1/nodes/${node}/proxy${transferPath}/${verb}?volume=${volume}&replicated=${isReplicated}` +
  (generation === undefined ? '' : `&generation=${encodeURIComponent(generation)}`);

export function askNode<Answer>(transport: HttpTransport, site: Site, verb: TransferVerb): Promise<Answer> {
  const request = { what: `ask the node ${site.node}`, method: 'POST', path: pathOf(site, verb) };
  return requestJson<Answer>(transport, request).catch((error: unknown) => {
    if (!isStatus(error, 'NotFound')) throw error;
    throw refusal(`the node ${site.node} needs the agent of Trireme 0.4 or newer. See ./trireme upgrade`);
  });
}

/** With `isLast`, resolves only if the copy is whole and on its disk. */
export async function copyFiles(deps: CopyDeps, from: Site, to: Site, isLast: boolean): Promise<void> {
  const startMs = deps.time.monotonic();
  if (!isLast) {
    await runPass(deps, from, to, 'live');
    if (deps.time.monotonic() - startMs > shortPassMs) await runPass(deps, from, to, 'live');
  } else if (!(await runPass(deps, from, to, 'last')) && !(await runPass(deps, from, to, 'relink')))
    throw refusal(`the copy of ${from.volume} has another number of files. Stop what writes to it on ${from.node}`);
}

/** Joins the rsync of both nodes through the API server. Resolves to whether they count the same number of files afterwards. */
async function runPass(
  { transport, time, note }: CopyDeps,
  from: Site,
  to: Site,
  pass: TransferPass,
): Promise<boolean> {
  const streams: ByteStream[] = [];
  const open = async (site: Site, verb: TransferVerb): Promise<ByteStream> => {
    const [path, headers] = [`${pathOf(site, verb)}&pass=${pass}`, { connection: 'Upgrade', upgrade: 'rsync' }];
    const { stream, status, body } = await transport.request({ method: 'POST', path, headers });
    if (!stream) {
      const text = fromUtf8((await readBody(body, mebibyte)) ?? emptyBytes);
      throw new CodedError(status >= 500 ? 'not-ready' : 'refused', `${verb} the files on ${site.node}: ${text}`);
    }
    streams.push(stream);
    return stream;
  };
  const stateOf = async (site: Site) => {
    const silent = (): TransferState => ({ type: 'failed', message: 'the agent does not answer' });
    const state = await withTimeout(time, answerWithinMs, askNode<TransferState>(transport, site, 'state'), silent);
    return state.type === 'failed' ? Promise.reject(refusal(`on ${site.node}, ${state.message}`)) : state;
  };
  try {
    const receiver = await open(to, 'receive');
    let sentBytes = 0;
    const write: ByteStream['write'] = (bytes) => {
      sentBytes += bytes.length;
      return receiver.write(bytes);
    };
    joinStreams(await open(from, 'send'), { ...receiver, write });
    for (let round = 1; ; await sleep(time, Math.min(50 * round++, longestPollMs))) {
      const [received, sent] = [await stateOf(to), await stateOf(from)];
      note(`${Math.round(sentBytes / mebibyte)} MiB sent in this pass`);
      if (received.type === 'done' && sent.type === 'done') return received.inodes === sent.inodes;
    }
  } finally {
    for (const stream of streams) stream.destroy();
  }
}
