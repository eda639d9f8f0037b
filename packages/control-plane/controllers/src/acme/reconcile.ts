import { timeText } from '@trireme/api-machinery';
import { hourMs, minuteMs } from '@trireme/base';
import { gatewayclasses, gateways, listenersets, referencegrants } from '@trireme/gateway-api';
import { tlsstores } from '@trireme/http-routing';
import type { AcmeClient, AcmeFailure, IssuedCertificate } from '@trireme/ports';
import { type AcmeCertificate, type AcmeState, acmeProblemOf, acmeStateMap, readAcmeState } from '@trireme/rules/acme';
import { secretField } from '@trireme/rules/tokens';
import { configmaps, ingressclasses, ingresses, namespaces, secrets } from '@trireme/schema/resources';
import type { ConfigMap, Secret } from '@trireme/schema/types/core/v1';
import { after, createAction, deleteAction, eventAction, updateAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchOf } from '../controller.ts';
import { certificateSecret, type Delivery } from './certificate-secret.ts';
import { covers, schedule, withAttempt, withFailure } from './schedule.ts';
import { certManagerCertificates, type Wanted, wantedCertificates } from './wanted-certificates.ts';

const accountSecret = { namespace: acmeStateMap.namespace, name: 'trireme-acme-account' };
/** All orders have one key, so they run one at a time. The other keys are those of Secrets, and only report. */
const ordersKey = 'orders';
/** In this time the nodes learn of the challenge, and a Secret that was applied with its Ingress arrives. */
const settleMs = 10_000;
/** Events expire after an hour. */
const reportAgainMs = 30 * minuteMs;

/** Certificates that are not in their Secrets yet, by key. A refused write is repeated without a new order. */
type Unsaved = Map<string, Delivery & { readonly refusal?: string }>;

interface Pass {
  readonly client: AcmeClient;
  readonly unsaved: Unsaved;
  readonly view: View;
  readonly nowMs: number;
}

/** Gets and renews the certificates that Ingresses and Gateways name and that no other program provides. */
export function createAcmeController(client: AcmeClient | 'off'): Controller {
  const ofState = watchOf(configmaps, (map, _, old) => {
    if (map.metadata.name !== acmeStateMap.name || map.metadata.namespace !== acmeStateMap.namespace) return [];
    const before = new Map(readAcmeState(old).certificates.map((each) => [each.secret, acmeProblemOf(each)]));
    const changed = readAcmeState(map).certificates.filter((each) => acmeProblemOf(each) !== before.get(each.secret));
    return [ordersKey, ...changed.map(({ secret }) => secret)];
  });
  if (client === 'off') {
    const reconcile = (_: string, view: View): Plan => ({ actions: saveState(view, { certificates: [] }) });
    return { name: 'acme', reads: [configmaps], watches: [ofState], reconcile };
  }
  const optionalReads = [gateways, gatewayclasses, listenersets, referencegrants, tlsstores, certManagerCertificates];
  const inputs = [ingresses, ingressclasses, secrets, namespaces, ...optionalReads];
  const unsaved: Unsaved = new Map();
  return {
    name: 'acme',
    reads: [configmaps, ...inputs],
    optionalReads,
    watches: [ofState, ...inputs.map((ref) => ({ ref, keys: () => [ordersKey] }))],
    reconcile(key, view, nowMs) {
      const pass = { client, unsaved, view, nowMs };
      return key === ordersKey ? planOrders(pass) : report(pass, key);
    },
  };
}

const stateMapIn = (view: View) => view.get(configmaps, acmeStateMap.name, acmeStateMap.namespace);

function saveState(view: View, state: AcmeState): readonly Action[] {
  const old = stateMapIn(view);
  if (state.certificates.length === 0) return old ? [deleteAction(configmaps, old)] : [];
  const data = { state: JSON.stringify(state) };
  if (old) return old.data?.state === data.state ? [] : [updateAction(configmaps, { ...old, data })];
  return [createAction<ConfigMap>(configmaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: acmeStateMap, data })];
}

function tell({ key, users }: Wanted, type: 'Normal' | 'Warning', reason: string, text: string): readonly Action[] {
  return users.map((user) => eventAction(user, type, reason, `certificate for secret "${key}": ${text}`));
}

function report({ view, client }: Pass, key: string): Plan {
  const entry = readAcmeState(stateMapIn(view)).certificates.find(({ secret }) => secret === key);
  const problem = entry && entry.queuedMs === undefined && acmeProblemOf(entry);
  const wanted = problem && wantedCertificates(view, client).find((each) => each.key === key);
  if (!problem || !wanted) return nothing;
  return { actions: tell(wanted, 'Warning', 'CertificateFailed', problem), requeueAfterMs: reportAgainMs };
}

function planOrders(pass: Pass): Plan {
  const { client, unsaved, view, nowMs } = pass;
  const wanted = new Map(wantedCertificates(view, client).map((each) => [each.key, each]));
  for (const [key, { receipt }] of unsaved) {
    const present = wanted.get(key);
    if (!present || present.receipt?.renewMs === receipt.renewMs) unsaved.delete(key);
  }
  const old = readAcmeState(stateMapIn(view));
  const account = view.get(secrets, accountSecret.name, accountSecret.namespace);
  const thumbprint = account && !client.dnsProvider ? secretField(account, 'thumbprint') : undefined;
  // The nodes need time for a new thumbprint, too.
  const requeued = thumbprint !== old.thumbprint && { queuedMs: undefined };
  const entries = new Map(old.certificates.map((each) => [each.secret, { ...each, ...requeued }]));
  const certificates = [...wanted.values()].map((each) => {
    const { receipt = each.receipt, refusal } = unsaved.get(each.key) ?? {};
    const obstacles = refusal ? [...each.obstacles, `write the Secret: ${refusal}`] : each.obstacles;
    const entry = schedule({ ...each, receipt, obstacles }, entries.get(each.key), client, nowMs);
    return { ...entry, expiresMs: each.receipt?.expiresMs };
  });
  const state = { thumbprint, certificates };
  const startOf = ({ queuedMs, dueMs = Infinity }: AcmeCertificate) =>
    queuedMs === undefined ? dueMs : queuedMs + settleMs;
  const [next] = certificates.toSorted((a, b) => startOf(a) - startOf(b) || 0);
  const waitMs = next ? startOf(next) - nowMs : Infinity;
  const due = next && waitMs <= 0 && wanted.get(next.secret);
  const { actions, onFailure } = deliver(unsaved, wanted);
  return {
    actions: [...actions, ...(due ? order(pass, state, next, due, account) : saveState(view, state))],
    onFailure,
    // The wall clock may jump. An order changes the state, and so leads to the next call.
    requeueAfterMs: due ? hourMs : Math.min(waitMs, hourMs),
  };
}

function deliver(unsaved: Unsaved, wanted: ReadonlyMap<string, Wanted>): Required<Pick<Plan, 'actions' | 'onFailure'>> {
  const writes = [...wanted.values()].flatMap((each) => {
    const delivery = unsaved.get(each.key);
    if (!delivery) return [];
    const secret = certificateSecret(each.key, each.secret, delivery);
    const write = each.secret ? updateAction(secrets, secret) : createAction(secrets, secret);
    const text = `issued for ${delivery.receipt.hosts.join(', ')}, valid until ${timeText(delivery.receipt.expiresMs)}`;
    return { key: each.key, delivery, write, events: after([write], tell(each, 'Normal', 'CertificateIssued', text)) };
  });
  return {
    actions: writes.flatMap(({ write, events }) => [write, ...events]),
    onFailure(failures) {
      for (const { key, delivery, write } of writes) {
        const refusal = failures.find(({ action }) => action === write)?.message;
        if (refusal && unsaved.get(key) === delivery) unsaved.set(key, { ...delivery, refusal });
      }
      return [];
    },
  };
}

/** Records the attempt, calls the CA, and records the result. Without an account, it only creates one. */
function order(pass: Pass, state: AcmeState, entry: AcmeCertificate, wanted: Wanted, account: Secret | undefined) {
  const { client, unsaved, view, nowMs } = pass;
  const { hosts } = entry;
  const record = (next: AcmeCertificate): readonly Action[] =>
    saveState(view, { ...state, certificates: state.certificates.map((each) => (each === entry ? next : each)) });
  const fail = (failure: AcmeFailure): readonly Action[] => [
    ...record(withFailure(entry, failure, nowMs)),
    ...(account && failure.failure === 'no-account' ? [deleteAction(secrets, account)] : []),
  ];
  const succeed = ({ expiresMs, ...pair }: IssuedCertificate): readonly Action[] => {
    if (expiresMs <= nowMs)
      return fail({ failure: 'other', message: "the new certificate has expired: check the server's clock" });
    const renewMs = Math.round(nowMs + ((expiresMs - nowMs) * 2) / 3);
    unsaved.set(wanted.key, { ...pair, receipt: { directory: client.directory, hosts, renewMs, expiresMs } });
    const issuedMs = covers(wanted.receipt, hosts, client) ? entry.issuedMs : [...entry.issuedMs, nowMs];
    return record({ ...entry, issuedMs, attempts: undefined, queuedMs: undefined });
  };
  const keepAccount = (stringData: Readonly<Record<string, string>>): readonly Action[] => {
    const create = createAction<Secret>(secrets, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: accountSecret,
      stringData,
    });
    return [create, ...after([create], record({ ...entry, queuedMs: undefined }))];
  };
  const call: Action = {
    type: 'call',
    run: (signal) =>
      account
        ? client
            .order(secretField(account, 'key'), hosts, signal)
            .then((got) => ('failure' in got ? fail(got) : succeed(got)))
        : client.createAccount(signal).then((got) => ('failure' in got ? fail(got) : keepAccount({ ...got }))),
  };
  const begin = record(withAttempt(entry, nowMs));
  return [...begin, ...after(begin, [call])];
}
