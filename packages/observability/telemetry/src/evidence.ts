import { recordsRoot, withQuery } from '@trireme/history-client/wire';
import type { Unread } from './usage.ts';

/** Something that has happened `count` times without a long pause. The times are those of the node's clock. */
export interface Episode {
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

/** An episode is over after a pause of this length. */
export const episodeGapMs = 600_000;

export function extendEpisode(before: Episode | undefined, nowMs: number, count = 1): Episode {
  return before && nowMs - before.lastMs < episodeGapMs
    ? { count: before.count + count, firstMs: before.firstMs, lastMs: nowMs }
    : { count, firstMs: nowMs, lastMs: nowMs };
}

/** The observations of a node about one of its pods. */
export interface PodEvidence {
  readonly containers: readonly ContainerEvidence[];
  readonly mounts: readonly MountSpace[];
  /** The files that the pod has locked on its claims. */
  readonly locks: readonly { readonly claim: string; readonly path: string }[];
  /** Names as the program wrote them, the latest first. */
  readonly failedLookups: readonly Lookup[];
  /** The Services whose names it has looked up lately, and the addresses that do not answer its attempts to connect. */
  readonly peers?: readonly { readonly host: string; readonly port?: number }[] | undefined;
  /** The regular files that each container has open for writing, and the working directories of its processes. */
  readonly files?:
    | readonly {
        readonly container: string;
        readonly written: readonly string[];
        readonly directories: readonly string[];
      }[]
    | undefined;
  readonly processes?: { readonly threads: number; readonly limit?: number | undefined } | undefined;
}

/** Covers all runs of the container. */
export interface ContainerEvidence {
  readonly name: string;
  readonly memoryKills?: Episode | undefined;
  /** Of the latest start. */
  readonly oddVariables?: readonly OddVariable[] | undefined;
  /** The start of the page with which the program fails a probe. Untrusted. */
  readonly startupPage?: string | undefined;
  readonly livenessPage?: string | undefined;
  readonly readinessPage?: string | undefined;
  /** `percent`: of the scheduler's periods with work, those in which the container used up its limit of CPU. */
  readonly throttling?: (Episode & { readonly percent: number }) | undefined;
}

/** A variable whose value has a form that is seldom meant. It tells no character of the value but a newline. */
export interface OddVariable {
  readonly name: string;
  readonly flaw: 'newline' | 'space' | 'quotes' | 'base64' | 'url-password' | 'unexpanded';
}

/** The file system of a volume, or of a path that all containers have: '/' and '/dev/shm'. */
export type MountSpace = ({ readonly volume: string } | { readonly path: string }) & {
  readonly totalBytes: number;
  readonly availableBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
};

export interface Lookup extends Episode {
  readonly name: string;
  /** Of the latest answer: 'NXDOMAIN'. */
  readonly code: string;
  /** The program has tried no search domain. */
  readonly isBare?: boolean;
}

/** The observations of a node about an Ingress or a route. */
export interface RouteEvidence {
  readonly answers: readonly RouteAnswer[];
  readonly certificates: readonly ServedCertificate[];
}

/** The answers of one rule with one status. From status 300 on, the optional fields describe the latest one. */
export interface RouteAnswer extends Episode {
  /** Host and path: 'shop.example/api'. Only the host, if no rule matched. */
  readonly rule: string;
  readonly status: number;
  /** 'GET /orders/…', without the query and without segments that look like keys. Untrusted. */
  readonly request?: string | undefined;
  /** The path that the backend got, in the same form. */
  readonly sentPath?: string | undefined;
  readonly backend?: { readonly namespace: string; readonly service: string; readonly port: number } | undefined;
  /** Set if the node gave the answer itself. */
  readonly ownText?: string | undefined;
  readonly sign?: AnswerSign | undefined;
}

/** How the connection to the backend failed, or what the answer shows beyond its status. */
export type AnswerSign =
  | 'no-endpoint'
  | 'refused'
  | 'broken'
  | 'malformed'
  | 'timeout'
  | 'rate-limit'
  | 'wants-tls'
  | 'redirect-loop'
  | 'redirect-to-pod-port';

export interface ServedCertificate {
  /** '' for all hosts. */
  readonly host: string;
  /** The node serves a certificate of its own if it has 'none', or if TLS refuses the pair as 'unusable'. */
  readonly served: 'none' | 'unusable' | CertificateFacts;
}

interface CertificateFacts {
  readonly names: readonly string[];
  readonly coversHost: boolean;
  readonly issuer: string;
  readonly isSelfSigned: boolean;
  readonly chainLength: number;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** One item for each node that has answered. */
export interface Evidence<Item = PodEvidence | RouteEvidence> {
  readonly items: readonly Item[];
  /** `isMoot`: there is nothing to observe, as on a simulated node. */
  readonly unread: readonly (Unread & { readonly isMoot?: boolean })[];
}

const gatewayGroup = 'gateway.networking.k8s.io';

/** For each kind that nodes observe, the resource that a reader must be allowed to get, with the name of the object. */
export const evidenceRights: Readonly<
  Record<string, { readonly group: string; readonly resource: string; readonly subresource?: string }>
> = {
  Pod: { group: '', resource: 'pods', subresource: 'log' },
  Ingress: { group: 'networking.k8s.io', resource: 'ingresses' },
  HTTPRoute: { group: gatewayGroup, resource: 'httproutes' },
  GRPCRoute: { group: gatewayGroup, resource: 'grpcroutes' },
};

/** `GET` answers with an `Evidence`. */
export const evidencePath = (namespace: string, kind: string, name: string): string =>
  withQuery(`${recordsRoot}/namespaces/${encodeURIComponent(namespace)}/evidence`, { kind, name });
