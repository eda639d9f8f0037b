import type { HttpRequest, Peer } from '@trireme/ports';
import type { AuditedRequest } from '../audit/auditor.ts';
import type { UserInfo } from '../auth/user-info.ts';
import type { Output } from './negotiate.ts';
import type { RequestInfo } from './request-info.ts';

/** A request that has been authenticated and authorized. */
export interface RequestContext {
  readonly request: HttpRequest;
  readonly peer: Peer;
  readonly query: URLSearchParams;
  readonly info: RequestInfo;
  readonly user: UserInfo;
  readonly output: Output;
  /** Sent to the client in Warning headers. */
  readonly warnings: string[];
  readonly audit: Pick<AuditedRequest, 'concerns'>;
  /** Facts that authorization and admission add to the audit events of the request. */
  readonly auditAnnotations: Map<string, string>;
  /** A watch calls this when its initial objects are sent. Until then it counts as a request in flight. */
  readonly onInitialized?: (() => void) | undefined;
  /** The time at which handling began (wall clock). */
  readonly nowMs: number;
  /** The moment of a read in the past. Ages count from it. */
  readonly atMs?: number | undefined;
}
