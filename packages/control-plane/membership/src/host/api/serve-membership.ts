import type { EncryptionControl, RecordRequest } from '@trireme/apiserver';
import type { ApiClient } from '@trireme/client';
import type { CancelSignal, HttpHandler, Logger, StoreMember, Time } from '@trireme/ports';
import type { ApiHosts } from '../../admission/api-names.ts';
import { machineMark, machineRemoved } from '../../admission/node-claim.ts';
import { encryptionPath, membersPath, nodesPath, rotationPath, snapshotPath, tokensPath } from '../../messages.ts';
import { isOldComponent, trustedCas } from '../../secrets/cluster-secrets.ts';
import type { ClusterSettings } from '../../start/member-record.ts';
import { createJoinTokens } from '../join/join-tokens.ts';
import { type AdmitMemberDeps, admitMember } from '../machines/admit-member.ts';
import { claimNode } from '../machines/claim-node.ts';
import { followRemovedMachines, refuseRemovedMachines } from '../machines/removed-machines.ts';
import type { Pki } from '../ports.ts';
import type { SharedSecrets } from '../secrets/shared-secrets.ts';
import { adoptionRoute } from './adoption-route.ts';
import { answerEncryptionRequest } from './encryption-routes.ts';
import { type JoinRouteDeps, joinRoutes } from './join-routes.ts';
import { answerMachineRequest } from './machine-routes.ts';
import { withMemberApi } from './member-api.ts';
import type { MemberRequest, MemberRoute } from './member-route.ts';
import { answerRotationRequest } from './rotation-routes.ts';
import { answerTokenRequest } from './token-routes.ts';

export interface MembershipDeps
  extends Pick<JoinRouteDeps, 'admitSettings' | 'extraPodCidr'>,
    Pick<AdmitMemberDeps, 'answers'> {
  readonly time: Time;
  readonly logger: Logger;
  readonly pki: Pki;
  readonly shared: SharedSecrets;
  readonly settings: ClusterSettings;
  readonly store: StoreMember;
  /** An administrator's client of this member. */
  readonly client: ApiClient;
  readonly encryption: EncryptionControl | undefined;
  readonly recordRequest: RecordRequest;
  readonly hosts: ApiHosts;
  /** Absent: the cluster has members of one release only. Both functions reject with a `BadRequest`. */
  readonly releases?: {
    checkJoiningServer(format: string | undefined): Promise<void>;
    checkRotation(): Promise<void>;
  };
  /** URLs of the API at all live members, this one first. */
  endpoints(): Promise<readonly string[]>;
}

/** Puts the member's own API, with `moreRoutes`, in front of `next`. Refuses removed machines until the signal aborts. */
export function serveMembership(
  deps: MembershipDeps,
  moreRoutes: readonly MemberRoute[],
  next: HttpHandler,
  signal: CancelSignal,
): HttpHandler {
  const { time, logger, pki, shared, settings, store, client, encryption, recordRequest, hosts, endpoints } = deps;
  const { kv, held, random } = shared;
  const removed = followRemovedMachines({ kv, time, logger }, signal);
  const first = { server: held.current().serverSecret, agent: held.current().agentSecret };
  const tokens = createJoinTokens({
    kv,
    random,
    nowMs: () => time.now(),
    first,
    cas: () => trustedCas(held.current()),
  });
  const rotation = { time, logger, pki, shared, store, client, clusterName: settings.clusterName };
  const machines = (request: MemberRequest) => answerMachineRequest({ client, store, removed }, request);
  const routes: readonly MemberRoute[] = [
    ...joinRoutes({
      time,
      pki,
      held,
      settings,
      hosts,
      endpoints,
      admitSettings: deps.admitSettings,
      extraPodCidr: deps.extraPodCidr,
      async addMember(request) {
        await deps.releases?.checkJoiningServer(request.format);
        return admitMember({ member: store, logger, answers: deps.answers }, settings.clusterName, request);
      },
      async claimNode(claim) {
        if (removed.has(machineMark(claim.nodeKey))) throw machineRemoved();
        await claimNode(client, claim);
      },
    }),
    adoptionRoute(client, settings.network.podCidr),
    ...moreRoutes,
    { path: tokensPath, answer: (request) => answerTokenRequest({ tokens, held }, request) },
    {
      path: rotationPath,
      async answer(request) {
        if (request.method === 'POST') await deps.releases?.checkRotation();
        return answerRotationRequest(rotation, request);
      },
    },
    {
      path: encryptionPath,
      async answer(request) {
        if (request.method === 'POST') await deps.releases?.checkRotation();
        return answerEncryptionRequest({ shared, encryption }, request);
      },
    },
    ...[nodesPath, membersPath, snapshotPath].map((path) => ({ path, answer: machines })),
  ];
  const refuses: typeof removed.refuses = (shown) => removed.refuses(shown) || isOldComponent(held.current(), shown);
  return refuseRemovedMachines(
    { ...removed, refuses },
    recordRequest,
    withMemberApi({ logger, tokens, recordRequest }, routes, next),
  );
}
