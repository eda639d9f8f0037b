import { hasCode, messageOf, withoutPort } from '@trireme/base';
import type { HttpHandler, HttpRequest, HttpResponse, Logger, Peer } from '@trireme/ports';
import {
  type AgentJoinRequest,
  type EndpointsAnswer,
  encryptionPath,
  endpointsPath,
  membersPath,
  nodesPath,
  renewPath,
  rotationPath,
  type ServerJoinAnswer,
  type ServerJoinRequest,
  tokensPath,
} from '../join/messages.ts';
import type { JoinRole } from '../join/token.ts';
import { type AdmitAgentDeps, admitAgent } from './admit-agent.ts';
import { BadRequest } from './bad-request.ts';
import { caBundle, trustIdOf } from './held-secrets.ts';
import { type JoinTokens, refusalText } from './join-tokens.ts';
import { json, readJson, text } from './member-answers.ts';
import type { MemberReport } from './member-report.ts';
import type { ClusterSecrets } from './secrets.ts';
import { answerTokenRequest } from './token-api.ts';

/**
 * The member's own API below /trireme/v1, beside the Kubernetes API: its status, the list of all members, join tokens, and
 * certificates for nodes.
 */
export interface MemberApiDeps extends AdmitAgentDeps {
  readonly secrets: ClusterSecrets;
  readonly tokens: JoinTokens;
  /** Answers administrators' requests for keys and machines. */
  administer(request: HttpRequest): Promise<HttpResponse>;
  readonly logger: Logger;
  report(): Promise<MemberReport>;
  /** Adds a new member to the store and returns its identity. */
  addMember(request: ServerJoinRequest): Promise<Pick<ServerJoinAnswer, 'memberId' | 'clusterName' | 'peers'>>;
}

const prefix = '/trireme/v1/';

/** Answers requests below /trireme/v1 and passes all others to `next`. */
export function withMemberApi(deps: MemberApiDeps, next: HttpHandler): HttpHandler {
  return async (request, peer) => {
    if (!request.path.startsWith(prefix)) return next(request, peer);
    try {
      return await route(deps, request, peer);
    } catch (error) {
      deps.logger.log('warn', 'member API request failed', { path: request.path, error });
      return text(statusOf(error), messageOf(error));
    }
  };
}

/** A joining machine stops on 4xx, which means that its request is wrong, and retries on everything else. */
function statusOf(error: unknown): number {
  if (error instanceof BadRequest || hasCode(error, 'invalid-request')) return 400;
  return hasCode(error, 'name-taken') ? 409 : 503;
}

async function route(deps: MemberApiDeps, request: HttpRequest, peer: Peer): Promise<HttpResponse> {
  switch (`${request.method} ${request.path}`) {
    case `GET ${prefix}ca`:
      return text(200, caBundle(deps.secrets).trimEnd());
    case `GET ${prefix}status`:
      if (!isAdministrator(peer)) return text(403, 'only administrators may read the status');
      return json(await deps.report());
    case `GET ${endpointsPath}`:
      if (!peer.certificate) return text(403, 'only members and nodes of the cluster may list its members');
      return json({ endpoints: await deps.endpoints(), trustId: trustIdOf(deps.secrets) } satisfies EndpointsAnswer);
    case `POST ${prefix}join/agent`:
      return (
        (await refusalOf(deps, request, 'agent')) ??
        json(
          await admitAgent(deps, await readJson<AgentJoinRequest>(request), {
            address: withoutPort(peer.address),
            isKnown: false,
          }),
        )
      );
    case `POST ${renewPath}`: {
      const asked = await readJson<AgentJoinRequest>(request);
      if (!isNode(peer, asked.nodeName))
        return text(403, `only the node ${asked.nodeName} may renew its certificates, with one that is still valid`);
      return json(await admitAgent(deps, asked, { address: withoutPort(peer.address), isKnown: true }));
    }
    case `POST ${prefix}join/server`: {
      const refusal = await refusalOf(deps, request, 'server');
      if (refusal) return refusal;
      const added = await deps.addMember(checkServerRequest(await readJson<ServerJoinRequest>(request)));
      return json({ ...added, secrets: deps.secrets, network: deps.network } satisfies ServerJoinAnswer);
    }
    default:
      if (
        ![tokensPath, rotationPath, encryptionPath, nodesPath, membersPath].some((path) =>
          request.path.startsWith(path),
        )
      )
        return text(404, `no ${request.method} ${request.path}`);
      if (!isAdministrator(peer)) return text(403, 'only administrators may manage tokens, keys and machines');
      if (!request.path.startsWith(tokensPath)) return deps.administer(request);
      return answerTokenRequest({ tokens: deps.tokens, caPem: deps.secrets.ca.certificatePem }, request);
  }
}

function isAdministrator({ certificate }: Peer): boolean {
  return certificate?.organizations.includes('system:masters') ?? false;
}

function isNode({ certificate }: Peer, nodeName: string): boolean {
  return certificate?.commonName === `system:node:${nodeName}` && certificate.organizations.includes('system:nodes');
}

function checkServerRequest(request: ServerJoinRequest): ServerJoinRequest {
  const { memberId, name, peerUrl, readsEncryptedSecrets } = request;
  if (!readsEncryptedSecrets)
    throw new BadRequest(
      'join: this cluster encrypts its Secrets, and the version of trireme on this machine cannot read them. ' +
        'Install the version of the other servers (./trireme version), then join again',
    );
  if (!/^[1-9]\d{0,15}$/.test(memberId) || Number(memberId) > Number.MAX_SAFE_INTEGER)
    throw new BadRequest(`join: "${memberId}" is not a member id: a number from 1 to 2^53 - 1 is required`);
  if (typeof name !== 'string' || !URL.canParse(peerUrl))
    throw new BadRequest('join: a member needs a name, and a URL at which the other members reach it');
  return request;
}

/** Undefined if the request has a valid token for the role, otherwise the refusal. */
async function refusalOf(deps: MemberApiDeps, request: HttpRequest, role: JoinRole): Promise<HttpResponse | undefined> {
  const secret = /^Bearer (\S+)$/.exec(request.headers.authorization ?? '')?.[1];
  const ruling = secret === undefined ? 'unknown' : await deps.tokens.check(role, secret);
  return ruling === 'valid' ? undefined : text(401, refusalText(ruling, role));
}
