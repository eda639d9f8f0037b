import type { Metrics } from '@trireme/base/metrics';
import type { Kind } from '@trireme/kinds';
import type { CertificateIssuer, ConnectRemoteServer, HttpHandler, Kv, VerifySignature, World } from '@trireme/ports';
import type { Describe, TypeTable } from '@trireme/schema';
import type { AdmissionPlugin } from './admission/admission.ts';
import type { AdmissionControl } from './admission/admission-control.ts';
import type { WarningSource } from './admission/plugins/serving-warnings.ts';
import type { EvaluateElsewhere } from './admission/policies/evaluator.ts';
import type { FrontProxy } from './aggregation/front-proxy.ts';
import type { Audit } from './audit/auditor.ts';
import type { RecordRequest } from './audit/record-request.ts';
import type { Authenticator } from './auth/authenticator.ts';
import type { AuthenticationSettings } from './auth/jwt/review-jwts.ts';
import type { RequestHeaderSettings } from './auth/request-header-authenticator.ts';
import type { StaticToken } from './auth/static-tokens.ts';
import type { TokenSigner } from './auth/token-signer.ts';
import type { TokenWebhook } from './auth/token-webhook.ts';
import type { AuthorizationSettings } from './authz/configured-authorizer.ts';
import type { MemberAddress } from './bootstrap/member-endpoints.ts';
import type { ApiCatalogue } from './catalogue/api-catalogue.ts';
import type { RuntimeConfig } from './catalogue/runtime-config.ts';
import type { EncryptionControl } from './encryption/control-encryption.ts';
import type { EncryptionOptions } from './encryption/encrypt-store.ts';
import type { ExplainObject } from './explain-object.ts';
import type { FlowControlOptions } from './flow-control/flow-control.ts';
import type { HistoryOptions } from './history/open-history.ts';
import type { NodeDialer, StartTls } from './node-dialer.ts';
import type { CheckElsewhere } from './registry/check-object.ts';

export interface ApiServerDeps extends World {
  readonly kv: Kv;
  /** The built-in kinds: `builtinKinds` of the api package. */
  readonly kinds: readonly Kind[];
  /** Their types: `builtinTypes` of the schema package. */
  readonly types: TypeTable;
  readonly auth: ApiServerAuth;
  readonly options?: ApiServerOptions | undefined;
}

export interface ApiServerAuth {
  /** Absent: the server issues and accepts no service account tokens. */
  readonly signer?: TokenSigner | undefined;
  /** Default: https://kubernetes.default.svc.cluster.local, which is also the default audience. */
  readonly issuer?: string | undefined;
  readonly audiences?: readonly string[] | undefined;
  /** Called for every request with a token, so tokens can be added and removed. */
  readonly staticTokens?: (() => readonly StaticToken[]) | undefined;
  /** Absent: the users that an authenticating proxy names are not accepted. */
  readonly requestHeader?: RequestHeaderSettings | undefined;
  /** Additional authenticators, tried after the built-in ones. */
  readonly authenticators?: readonly Authenticator[] | undefined;
  /** Default true: requests without credentials have the user system:anonymous. `configuration` can restrict them. */
  readonly anonymous?: boolean | undefined;
  /** The issuers of JSON Web Tokens that the server accepts. Called for each request, so a new object takes effect at once. */
  readonly configuration?: (() => AuthenticationSettings) | undefined;
  /** Needed for the tokens of these issuers. */
  readonly verifySignature?: VerifySignature | undefined;
  /** True: Secrets of the type bootstrap.kubernetes.io/token in kube-system are credentials. */
  readonly bootstrapTokens?: boolean | undefined;
  /** A server that is asked about unknown tokens. */
  readonly tokenWebhook?: TokenWebhook | undefined;
}

export interface ApiServerOptions {
  /** Default: the authorizers Node and RBAC. Called for each request, so a new object takes effect at once. */
  readonly authorization?: (() => AuthorizationSettings) | undefined;
  /** Default: the stable versions of the built-in API. */
  readonly runtimeConfig?: RuntimeConfig | undefined;
  /** One range, or one of each family with a comma between them. The first is the primary. Default 10.96.0.0/12. */
  readonly serviceCidr?: string | undefined;
  /** Default 30000 to 32767. */
  readonly nodePorts?: { readonly from: number; readonly to: number } | undefined;
  /** The address of this server. Absent: it is not an endpoint of Service default/kubernetes. */
  readonly advertise?: MemberAddress | undefined;
  readonly dialNode?: NodeDialer | undefined;
  /** Needed to proxy requests to pods that serve HTTPS. */
  readonly startTls?: StartTls | undefined;
  /** Connects to webhooks and aggregated API servers. Absent: calls to them fail. */
  readonly connectRemote?: ConnectRemoteServer | undefined;
  /** Absent: aggregated API servers cannot know the users of requests, and refuse them. */
  readonly frontProxy?: FrontProxy | undefined;
  /** Absent: the server does not sign certificates. */
  readonly certificates?: CertificateIssuer | undefined;
  /** Shown at /version. Its `gitVersion` is always that of Kubernetes, because clients compare it. */
  readonly build?:
    | { readonly gitCommit?: string; readonly buildDate?: string; readonly gitTreeState?: string }
    | undefined;
  /** Descriptions of types and fields, which `kubectl explain` shows. Called when a document is built. */
  readonly describe?: Describe | undefined;
  /** Encrypts Secrets, or the resources of a configuration. Absent: all values are stored as they are. */
  readonly encryption?: EncryptionOptions | undefined;
  /**
   * False while members may still go back to the first release. Until it is true, the server keeps that release's forms in a store
   * that has them: plain Secrets, reservations of cluster IPs, and the wide role of its controllers. Absent: true.
   */
  readonly isFinalized?: (() => Promise<boolean>) | undefined;
  /** The metrics of the process. The server adds its own, and /metrics shows all of them. */
  readonly metrics?: Metrics | undefined;
  /** Absent: requests are not recorded. */
  readonly audit?: Audit | undefined;
  /** Which built-in admission plugins run, and how. */
  readonly admissionControl?: AdmissionControl | undefined;
  /** Additional admission plugins, which run after the built-in ones. */
  readonly admission?: readonly AdmissionPlugin[] | undefined;
  /** Warnings for writes, from the parts of the cluster that act on the objects. */
  readonly warningSources?: readonly WarningSource[] | undefined;
  /** How many requests the server handles at the same time. Default: priority and fairness with 300 seats. */
  readonly flowControl?: Partial<FlowControlOptions> | undefined;
  /** Checks objects in another thread if that takes long. Absent: every check runs on the event loop. */
  readonly checkElsewhere?: CheckElsewhere | undefined;
  /** The same for the expressions of policies and webhooks. */
  readonly evaluateElsewhere?: EvaluateElsewhere | undefined;
  /** Absent: objects have no subresource `why`. */
  readonly explain?: ExplainObject | undefined;
  /** Absent: the server keeps no history of objects. */
  readonly history?: HistoryOptions | undefined;
  /** Events kept per resource for watches that resume. Default 1024. */
  readonly historySize?: number | undefined;
}

export interface ApiServer {
  readonly handler: HttpHandler;
  readonly recordRequest: RecordRequest;
  /** The kinds that the server serves now. Custom kinds can be added and removed at any time. */
  readonly catalogue: ApiCatalogue;
  /** Undefined: all values are stored as they are. */
  readonly encryption: EncryptionControl | undefined;
  /** True once the caches are filled and the default objects of a cluster exist. */
  ready(): boolean;
  stop(): Promise<void>;
}
