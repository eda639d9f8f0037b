import { withoutPort } from '@trireme/base';
import type { HttpResponse, Peer } from '@trireme/ports';
import { checkSameStore, checkServerRequest } from '../../admission/join-requests.ts';
import {
  type AgentJoinRequest,
  caPath,
  type EndpointsAnswer,
  endpointsPath,
  joinPaths,
  renewPath,
  type ServerJoinAnswer,
  type ServerJoinRequest,
  type SettingsOffer,
  type SettingValues,
} from '../../messages.ts';
import { caBundle, trustedCas, trustIdOf } from '../../secrets/cluster-secrets.ts';
import { type AdmitAgentDeps, admitAgent } from '../machines/admit-agent.ts';
import type { AdmittedMember } from '../machines/admit-member.ts';
import type { Certificate, Subject } from '../ports.ts';
import { json, type MemberRequest, type MemberRoute, readJson, text } from './member-route.ts';

export interface JoinRouteDeps extends AdmitAgentDeps {
  /** Adds a new member to the store and returns its identity. */
  addMember(request: ServerJoinRequest): Promise<AdmittedMember>;
  /** Returns the cluster's shared settings. Throws `BadRequest` if those of the joining server differ. */
  readonly admitSettings?: ((offer: SettingsOffer | undefined) => Promise<SettingValues>) | undefined;
}

/** The routes by which machines join the cluster and stay in it. */
export function joinRoutes(deps: JoinRouteDeps): readonly MemberRoute[] {
  const ca = async () => text(200, caBundle(deps.held.current()).trimEnd());
  return [
    { method: 'GET', path: caPath, access: 'everybody', answer: ca },
    { method: 'GET', path: endpointsPath, access: 'everybody', answer: (request) => listEndpoints(deps, request) },
    { method: 'POST', path: joinPaths.server, access: 'server', answer: (request) => joinServer(deps, request) },
    { method: 'POST', path: joinPaths.agent, access: 'agent', answer: (request) => certifyNode(deps, request) },
    { method: 'POST', path: renewPath, access: 'everybody', answer: (request) => certifyNode(deps, request) },
  ];
}

async function listEndpoints(
  { endpoints, held, extraPodCidr }: JoinRouteDeps,
  { peer }: MemberRequest,
): Promise<HttpResponse> {
  if (!peer.certificate) return text(403, 'only members and nodes of the cluster may list its members');
  return json({
    endpoints: await endpoints(),
    trustId: trustIdOf(held.current()),
    extraPodCidr: extraPodCidr?.(),
  } satisfies EndpointsAnswer);
}

/** A node that renews its certificates has no token, and proves itself with the present certificate. */
async function certifyNode(deps: JoinRouteDeps, request: MemberRequest): Promise<HttpResponse> {
  const isKnown = request.path === renewPath;
  const body = await readJson<AgentJoinRequest>(request);
  request.note({ node: body.nodeName });
  const untimely = isKnown ? await untimelyCertificate(deps, request.peer, body) : undefined;
  if (isKnown && !isNode(request.peer.certificate ?? untimely?.subject, body.nodeName))
    return text(
      403,
      `only the node ${body.nodeName} may renew its certificates, with one of this cluster's present CA`,
    );
  const hasExpired = untimely && untimely.notAfterMs < deps.time.now();
  return json(await admitAgent(deps, body, { address: withoutPort(request.peer.address), isKnown, hasExpired }));
}

async function joinServer(
  { addMember, admitSettings, held, settings }: JoinRouteDeps,
  request: MemberRequest,
): Promise<HttpResponse> {
  const body = await readJson<ServerJoinRequest>(request);
  checkServerRequest(body);
  checkSameStore(body, settings);
  request.note({ member: body.name, 'member-id': body.memberId, 'peer-url': body.peerUrl });
  const shared = await admitSettings?.(body.settings);
  const { replaced, ...added } = await addMember(body);
  request.note({ 'removed-member-ids': replaced.join() || undefined });
  return json({
    ...added,
    secrets: held.current(),
    network: settings.network,
    settings: shared,
  } satisfies ServerJoinAnswer);
}

/**
 * A client certificate of this cluster that has expired while its machine was off, or was issued while a clock was ahead. It serves
 * only to get certificates for the same key.
 */
async function untimelyCertificate(
  { pki, held, time }: JoinRouteDeps,
  { invalidCertificatePem = '' }: Peer,
  request: AgentJoinRequest,
): Promise<Certificate | undefined> {
  const shown = pki.readCertificate(invalidCertificatePem);
  const isUntimely =
    shown &&
    (time.now() < shown.notBeforeMs || shown.notAfterMs < time.now()) &&
    trustedCas(held.current()).some((ca) => shown.isSignedBy(ca.certificatePem)) &&
    shown.keyFingerprint() === pki.keyFingerprint(await pki.requestedKey(request.kubeletClient));
  return isUntimely ? shown : undefined;
}

function isNode(certificate: Required<Subject> | undefined, nodeName: string): boolean {
  return certificate?.commonName === `system:node:${nodeName}` && certificate.organizations.includes('system:nodes');
}
