import { dnsSubdomainErrors } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { CodedError, emptyBytes, getOwn, hasCode, messageOf, utf8 } from '@trireme/base';
import type { ByteStream, HttpHandler, HttpResponse, Time } from '@trireme/ports';
import { type TransferPass, type TransferState, type TransferVerb, transferPath } from '@trireme/rules/volumes';
import { measureFiles, receiveFiles, requireRsync, sendFiles } from './rsync.ts';
import { directorySite, replicatedSite, type SiteDeps, type VolumeSite } from './volume-sites.ts';

interface Transfer {
  /** Resolves when the directory is there. */
  readonly response: Promise<HttpResponse>;
  state(): TransferState;
  /** Resolves when rsync has ended. */
  stop(): Promise<void>;
}

const apiserver = 'kube-apiserver-kubelet-client';
const upgradeWithinMs = 10_000;

/** Adds the requests of `volume move` to the kubelet's API. The API server passes a POST only for users who may create nodes/proxy. */
export function withVolumeTransfers(time: Time, deps: SiteDeps, next: HttpHandler): HttpHandler {
  /** The last transfer of each volume. */
  const transfers = new Map<string, Transfer>();

  const verbsFor = (query: URLSearchParams): Record<TransferVerb, () => Promise<HttpResponse>> => {
    const name = query.get('volume') ?? '';
    if (dnsSubdomainErrors(name).length > 0) throw new CodedError('refused', `invalid volume name "${name}"`);
    const site = (query.get('replicated') === 'true' ? replicatedSite : directorySite)(deps, name);
    const pass = (['live', 'relink'] as const).find((each) => each === query.get('pass')) ?? 'last';
    const start = (isSender: boolean): Promise<HttpResponse> => {
      const transfer = startTransfer(time, site, isSender, pass, transfers.get(name));
      transfers.set(name, transfer);
      return transfer.response;
    };
    const end = async (): Promise<void> => {
      await transfers.get(name)?.stop();
      transfers.delete(name);
    };
    const measure = async () => ({
      ...(await site.read((directory) => measureFiles(directory, true))),
      generation: site.generation(),
    });
    return {
      room: async () => json({ freeBytes: await requireRsync().then(site.freeBytes) }),
      measure: () => requireRsync().then(measure).then(json),
      check: () => site.check().then(json),
      send: () => start(true),
      receive: () => start(false),
      state: async () => json(transfers.get(name)?.state() ?? { type: 'failed', message: 'the agent has restarted' }),
      commit: () =>
        end()
          .then(() => site.commit(query.get('generation') ?? undefined))
          .then(json),
      discard: () => end().then(site.discard).then(json),
    };
  };

  return async (request, peer) => {
    const isOurs = request.method === 'POST' && request.path.startsWith(`${transferPath}/`);
    if (!isOurs || peer.certificate?.commonName !== apiserver) return next(request, peer);
    const [verb = '', query] = request.path.slice(transferPath.length + 1).split('?');
    try {
      return await (getOwn(verbsFor(new URLSearchParams(query)), verb)?.() ?? next(request, peer));
    } catch (error) {
      const status = hasCode(error, 'not-ready') ? 503 : 422;
      return { status, headers: { 'content-type': 'text/plain' }, body: utf8(messageOf(error)) };
    }
  };
}

function json(answer: unknown): HttpResponse {
  return { status: 200, headers: { 'content-type': 'application/json' }, body: utf8(JSON.stringify(answer ?? {})) };
}

/** `former` can still run, if the connection of an interrupted command is silent. */
function startTransfer(
  time: Time,
  site: VolumeSite,
  isSender: boolean,
  pass: TransferPass,
  former?: Transfer,
): Transfer {
  const stopped = new AbortController();
  const response = Promise.withResolvers<HttpResponse>();
  let state: TransferState = { type: 'running' };
  const copy = async (directory: string): Promise<number | undefined> => {
    const { promise: upgraded, resolve: onUpgrade } = Promise.withResolvers<ByteStream>();
    response.resolve({
      status: 101,
      headers: { connection: 'Upgrade', upgrade: 'rsync' },
      body: emptyBytes,
      onUpgrade,
    });
    const stream = await withTimeout(time, upgradeWithinMs, upgraded, () => {
      throw new Error('the command did not connect');
    });
    stopped.signal.addEventListener('abort', () => stream.destroy());
    const run = { time, directory, stream, pass, signal: stopped.signal };
    await (isSender ? sendFiles(run) : receiveFiles(run));
    return pass === 'live' ? undefined : (await measureFiles(directory, false)).inodes;
  };
  const ended = (async () => {
    try {
      await former?.stop();
      // A pod that was deleted by force is gone from the API before it has ended.
      if (!(isSender && pass === 'live') && (await site.isUsedByPod()))
        throw new CodedError('not-ready', 'a pod still has the volume mounted');
      state = { type: 'done', inodes: await (isSender ? site.read(copy) : site.write(copy)) };
    } catch (error) {
      state = { type: 'failed', message: messageOf(error) };
      response.reject(error);
    }
  })();
  return {
    response: response.promise,
    state: () => state,
    stop() {
      stopped.abort();
      return ended;
    },
  };
}
