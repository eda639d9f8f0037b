import type { ApiObject } from '@trireme/schema';
import type { Condition, LabelSelector } from '@trireme/schema/types/meta/v1';
import type { Reference } from './shared.ts';

export interface GatewayClass extends ApiObject {
  readonly spec: { readonly controllerName: string; readonly parametersRef?: Reference; readonly description?: string };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly supportedFeatures?: readonly { readonly name: string }[];
  };
}

export interface Gateway extends ApiObject {
  readonly spec: {
    readonly gatewayClassName: string;
    readonly listeners: readonly Listener[];
    readonly addresses?: readonly GatewayAddress[];
    readonly infrastructure?: {
      readonly parametersRef?: Reference;
      readonly labels?: Readonly<Record<string, string>>;
      readonly annotations?: Readonly<Record<string, string>>;
    };
    readonly allowedListeners?: { readonly namespaces?: AllowedNamespaces };
    readonly tls?: {
      readonly backend?: { readonly clientCertificateRef?: Reference };
      readonly frontend?: {
        readonly default: ClientValidation;
        readonly perPort?: readonly { readonly port: number; readonly tls: ClientValidation }[];
      };
    };
  };
  readonly status?: GatewayStatus;
}

/** How clients must prove who they are. */
interface ClientValidation {
  readonly validation?: {
    readonly caCertificateRefs: readonly Reference[];
    readonly mode?: 'AllowValidOnly' | 'AllowInsecureFallback';
  };
}

export interface GatewayAddress {
  readonly type: string;
  readonly value?: string;
}

export interface Listener {
  readonly name: string;
  /** May begin with '*.'. Absent: all. */
  readonly hostname?: string;
  readonly port: number;
  readonly protocol: string;
  readonly tls?: {
    readonly mode?: 'Terminate' | 'Passthrough';
    readonly certificateRefs?: readonly Reference[];
    readonly options?: Readonly<Record<string, string>>;
  };
  readonly allowedRoutes?: AllowedRoutes;
}

export interface ListenerSet extends ApiObject {
  readonly spec: { readonly parentRef: Reference; readonly listeners: readonly Listener[] };
  readonly status?: ListenerSetStatus;
}

export interface AllowedNamespaces {
  readonly from?: 'All' | 'Selector' | 'Same' | 'None';
  readonly selector?: LabelSelector;
}

export interface AllowedRoutes {
  readonly namespaces?: AllowedNamespaces;
  readonly kinds?: readonly RouteKind[];
}

export interface RouteKind {
  readonly group: string;
  readonly kind: string;
}

export interface GatewayStatus extends ListenerSetStatus {
  readonly addresses?: readonly GatewayAddress[];
  readonly attachedListenerSets?: number;
}

export interface ListenerSetStatus {
  readonly conditions?: readonly Condition[];
  readonly listeners?: readonly ListenerStatus[];
}

export interface ListenerStatus {
  readonly name: string;
  readonly supportedKinds: readonly RouteKind[];
  readonly attachedRoutes: number;
  readonly conditions: readonly Condition[];
}

export interface ReferenceGrant extends ApiObject {
  readonly spec: {
    readonly from: readonly { readonly group: string; readonly kind: string; readonly namespace: string }[];
    /** Without a name: all objects of the kind. */
    readonly to: readonly { readonly group: string; readonly kind: string; readonly name?: string }[];
  };
}
