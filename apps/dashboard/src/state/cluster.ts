import { computed, signal } from '@preact/signals';
import type { DiscoveryDocument } from '@trireme/client';
import { type HistoryStatus, historyPath } from '@trireme/history-client/wire';
import type { ApiObject } from '@trireme/schema';
import { asRequestError, read } from '../api/request.ts';
import { type Kind, kindOfType, kindsOf } from '../model/kinds.ts';
import type { Target } from '../model/route.ts';
import { atMs } from './location.ts';

/** The answer of the host to `./session`. */
export interface Session {
  readonly cluster: string;
  readonly namespace: string;
  readonly login: 'none' | 'token' | 'openid';
  readonly isSignedIn: boolean;
  /** Absent if there is only one. The shown cluster has no `href`. */
  readonly clusters?: readonly { readonly name: string; readonly server: string; readonly href?: string }[];
  /** After a switch: the flags with which a command reaches this cluster. */
  readonly flags?: readonly string[];
}

export const session = signal<Session | undefined>(undefined);
export const kinds = signal<ReadonlyMap<string, Kind>>(new Map());
/** Undefined if the cluster keeps no history. */
export const historyStatus = signal<HistoryStatus | undefined>(undefined);
export const hasHistory = computed(() => historyStatus.value !== undefined);

let clockOffsetMs = 0;
/** The server's time, which can differ from the browser's. It changes each second. */
export const nowMs = signal(Date.now());
/** The time from which ages count. */
export const shownMs = computed(() => atMs.value ?? nowMs.value);
/** Changes when views that have no watch must read again: every ten seconds, and after each write. */
export const refreshes = signal(0);
/** Changes with the moment, and in the present with each refresh. */
export const freshness = computed(() => atMs.value ?? refreshes.value);

export const serverNowMs = (): number => Date.now() + clockOffsetMs;

let discovered = '';

export async function discover(): Promise<void> {
  const accept = ['v2', 'v2beta1']
    .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`)
    .join(',');
  const found = kindsOf(await Promise.all(['/api', '/apis'].map((path) => read<DiscoveryDocument>(path, { accept }))));
  const text = JSON.stringify([...found.values()]);
  if (text !== discovered) kinds.value = found;
  discovered = text;
}

/** After any other failure, the cluster may still have a history. */
let isHistoryRefused = false;

export async function readHistoryStatus(): Promise<void> {
  try {
    const status = await read<HistoryStatus>(historyPath);
    if (!status.problem) clockOffsetMs = Date.parse(status.newest) - Date.now();
    nowMs.value = serverNowMs();
    historyStatus.value = status;
  } catch (error) {
    isHistoryRefused = [403, 404].includes(asRequestError(error).code);
    if (isHistoryRefused) historyStatus.value = undefined;
  }
}

export function keepTime(): void {
  setInterval(() => {
    nowMs.value = serverNowMs();
  }, 1000);
  setInterval(() => {
    if (document.hidden) return;
    refreshes.value++;
    if (!isHistoryRefused) void readHistoryStatus();
  }, 10_000);
}

type Named = Pick<ApiObject, 'apiVersion' | 'kind'> & {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
};

/** Undefined if the server does not list that kind. */
export function targetOfName(object: Named): Target | undefined {
  const kind = kindOfType(kinds.value, object);
  return kind && { kind: kind.key, namespace: (kind.namespaced && object.namespace) || '', name: object.name ?? '' };
}
