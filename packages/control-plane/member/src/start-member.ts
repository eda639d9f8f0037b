import {
  type AdmissionControl,
  type ApiServer,
  type Audit,
  type AuthenticationSettings,
  type AuthorizationSettings,
  type CheckElsewhere,
  createApiServer,
  createDirectTransport,
  type EncryptionOptions,
  type EvaluateElsewhere,
  type FlowControlOptions,
  type FrontProxy,
  type HistoryOptions,
  type MemberAddress,
  type NodeDialer,
  parseRuntimeConfig,
  type RequestHeaderSettings,
  type StartTls,
  type TokenSigner,
  type TokenWebhook,
} from '@trireme/apiserver';
import type { Metrics } from '@trireme/base/metrics';
import { type ApiClient, createApiClient, createRequestMetrics } from '@trireme/client';
import { gatewayWarnings } from '@trireme/gateway-api';
import { balancerWarnings, ingressWarnings, traefikWarnings } from '@trireme/http-routing';
import { builtinKinds } from '@trireme/kinds';
import type { CertificateIssuer, ConnectRemoteServer, Kv, Logger, Random, Time, VerifySignature } from '@trireme/ports';
import { builtinTypes, type Describe } from '@trireme/schema';
import { ingresses, services } from '@trireme/schema/resources';
import { createMember, type Member, type MemberDeps, type MemberOptions, type MemberPeer } from '@trireme/store';
import { askWhy } from '@trireme/why/host';
import { peerOf, subjects } from './subjects.ts';

/** What a member of the control plane takes from its surroundings. */
export interface MemberPorts {
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
  /** Disk, database and network of the store, or a function that starts another store in its place. */
  readonly store:
    | { start(): Promise<Member> }
    | Omit<MemberDeps, 'time' | 'random' | 'logger' | 'id' | 'peers' | 'options'>;
  /** For service account tokens. */
  readonly tokens: TokenSigner;
  /** For the tokens of other issuers. Absent: no such token is valid. */
  readonly verifySignature?: VerifySignature | undefined;
  /**
   * Creates the dialer for kubelets. `client` reaches this member as an administrator, for example to look up a node's
   * address.
   */
  readonly dialNodes: (client: ApiClient) => NodeDialer;
  /** Absent: requests to pods cannot be proxied over HTTPS. */
  readonly startTls?: StartTls;
  /** Absent: webhooks and aggregated API servers are unreachable. */
  readonly connectRemote?: ConnectRemoteServer;
  /** Absent: aggregated API servers cannot know the users of requests. */
  readonly frontProxy?: FrontProxy | undefined;
  /** Signs certificates for approved requests. Absent: the cluster does not sign any. */
  readonly certificates?: CertificateIssuer | undefined;
  /** Absent: requests are not recorded. */
  readonly audit?: Audit | undefined;
  /** Absent: the member keeps no history of objects. */
  readonly history?: HistoryOptions | undefined;
  /** Absent: Secrets are not encrypted in the store. */
  readonly encryption?: Omit<EncryptionOptions, 'memberIds'> | undefined;
  /** Absent: long checks of objects run on the event loop. */
  readonly checkElsewhere?: CheckElsewhere | undefined;
  /** The same for the expressions of policies and webhooks. */
  readonly evaluateElsewhere?: EvaluateElsewhere | undefined;
  /** Descriptions for `kubectl explain`. */
  readonly describe?: Describe;
  /** Metrics of this process. /metrics shows them together with the apiserver's own. */
  readonly metrics: Metrics;
}

/** Who may use the API. The functions are called for each request, so a new object takes effect at once. */
export interface MemberAccess {
  /** Absent: certificates and service account tokens only. */
  readonly authentication?: (() => AuthenticationSettings) | undefined;
  readonly tokenWebhook?: TokenWebhook | undefined;
  /** The issuer of service account tokens. Default 'https://kubernetes.default.svc.cluster.local'. */
  readonly tokenIssuer?: string | undefined;
  /** The audiences that the API accepts in tokens. Default: the issuer. */
  readonly audiences?: readonly string[] | undefined;
  /** True: Secrets of the type bootstrap.kubernetes.io/token in kube-system are credentials. */
  readonly bootstrapTokens?: boolean | undefined;
  /** Absent: no authenticating proxy may name the users of requests. */
  readonly requestHeader?: RequestHeaderSettings | undefined;
  /** Absent: the authorizers Node and RBAC. */
  readonly authorization?: (() => AuthorizationSettings) | undefined;
}

export interface MemberSettings {
  readonly id: bigint;
  readonly peers: readonly MemberPeer[];
  readonly store: Partial<MemberOptions>;
  /** Runs before the API server reads the store. */
  readonly prepareStore?: ((kv: Kv) => Promise<void>) | undefined;
  /** Whether the store may get forms that earlier releases do not read. Absent: it may. */
  readonly isFinalized?: ((kv: Kv) => Promise<boolean>) | undefined;
  readonly serviceCidr: string;
  /** The versions of the built-in API, as kube-apiserver's `--runtime-config`. Absent: the stable ones. */
  readonly runtimeConfig?: string | undefined;
  /** The ports for Services of type NodePort. Default 30000 to 32767. */
  readonly nodePorts?: { readonly from: number; readonly to: number } | undefined;
  /** @deprecated Has no effect: every cluster marks a pod before it removes it. */
  readonly podRemovalDelayMs?: number | undefined;
  /** Absent: the admission plugins that are on by default. */
  readonly admissionControl?: AdmissionControl | undefined;
  /** Absent: priority and fairness with the default number of requests. */
  readonly flowControl?: Partial<FlowControlOptions> | undefined;
  readonly access?: MemberAccess | undefined;
  /** Where nodes and pods reach this member's API. */
  readonly advertise: MemberAddress;
}

/** The store's member and the apiserver in front of it, in one process. */
export interface RunningMember {
  readonly store: Member;
  readonly api: ApiServer;
  /** An administrator's client of this member, without a socket. */
  readonly client: ApiClient;
  /** Stops the apiserver while `closeServers` lets open requests finish, then the store. */
  stop(closeServers?: () => Promise<void>): Promise<void>;
}

const warningSources = [
  { ref: ingresses, warnings: ingressWarnings },
  { ref: services, warnings: balancerWarnings },
  ...gatewayWarnings,
  ...traefikWarnings,
];

/** Explanations run the scheduler's plugins on the event loop that carries Raft. */
const maxSchedulingCost = 20_000;

/** Starts a member. Resolves when the store accepts requests; `api.ready()` is true once the API does. */
export async function startMember(ports: MemberPorts, settings: MemberSettings): Promise<RunningMember> {
  const { time, random, logger } = ports;
  const { id, peers, serviceCidr, advertise, access = {} } = settings;
  const runtimeConfig = parseRuntimeConfig(settings.runtimeConfig ?? '', builtinKinds);
  const store =
    'start' in ports.store
      ? await ports.store.start()
      : await createMember({ ...ports.store, time, random, logger, id, peers, options: settings.store });
  await settings.prepareStore?.(store.kv);
  const own = createDirectTransport((request, peer) => api.handler(request, peer), peerOf(subjects.apiserver));
  const measured = ports.metrics && createRequestMetrics(ports.metrics, time).measure('apiserver', own);
  const client = createApiClient(measured ?? own, { time });
  const api = createApiServer({
    time,
    random,
    logger,
    kv: store.kv,
    kinds: builtinKinds,
    types: builtinTypes,
    auth: {
      signer: ports.tokens,
      issuer: access.tokenIssuer,
      audiences: access.audiences,
      verifySignature: ports.verifySignature,
      configuration: access.authentication,
      tokenWebhook: access.tokenWebhook,
      bootstrapTokens: access.bootstrapTokens,
      requestHeader: access.requestHeader,
    },
    options: {
      authorization: access.authorization,
      serviceCidr,
      runtimeConfig,
      nodePorts: settings.nodePorts,
      admissionControl: settings.admissionControl,
      warningSources,
      flowControl: settings.flowControl,
      advertise,
      dialNode: ports.dialNodes(client),
      startTls: ports.startTls,
      connectRemote: ports.connectRemote,
      frontProxy: ports.frontProxy,
      certificates: ports.certificates,
      encryption: ports.encryption && {
        ...ports.encryption,
        memberIds: async () => (await store.members()).map((member) => String(member.id)),
      },
      isFinalized: async () => settings.isFinalized?.(store.kv) ?? true,
      checkElsewhere: ports.checkElsewhere,
      evaluateElsewhere: ports.evaluateElsewhere,
      describe: ports.describe,
      metrics: ports.metrics,
      audit: ports.audit,
      history: ports.history,
      explain: (reads, subject) => askWhy({ ...reads, maxSchedulingCost }, subject),
    },
  });
  return {
    store,
    api,
    client,
    async stop(closeServers = async () => undefined) {
      await Promise.all([closeServers(), api.stop()]);
      await store.stop();
    },
  };
}
