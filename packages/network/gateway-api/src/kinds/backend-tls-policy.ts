import type { ApiObject } from '@trireme/schema';
import type { Condition } from '@trireme/schema/types/meta/v1';
import type { ParentReference, Reference } from './shared.ts';

export interface BackendTLSPolicy extends ApiObject {
  readonly spec: {
    /** `sectionName` names a port of the Service. */
    readonly targetRefs: readonly (Reference & { readonly sectionName?: string })[];
    readonly validation: {
      readonly hostname: string;
      readonly caCertificateRefs?: readonly Reference[];
      readonly wellKnownCACertificates?: string;
      readonly subjectAltNames?: readonly {
        readonly type: 'Hostname' | 'URI';
        readonly hostname?: string;
        readonly uri?: string;
      }[];
    };
    readonly options?: Readonly<Record<string, string>>;
  };
  readonly status?: PolicyStatus;
}

export interface PolicyStatus {
  readonly ancestors: readonly {
    readonly ancestorRef: ParentReference;
    readonly controllerName: string;
    readonly conditions: readonly Condition[];
  }[];
}
