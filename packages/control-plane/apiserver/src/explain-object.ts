import type { HttpTransport, Time } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';

/** Computes the body of the subresource `why`. `transport` reads as the caller, and `pause` lets other events run. */
export type ExplainObject = (
  access: {
    readonly transport: HttpTransport;
    /** Reads the present, if `transport` leads to the past. */
    readonly presentTransport: HttpTransport | undefined;
    readonly pause: () => Promise<void>;
    /** Stands still at the moment of an explanation of the past. */
    readonly time: Time;
  },
  subject: { readonly kind: ResourceRef<ApiObject>; readonly name: string; readonly namespace: string },
) => Promise<object>;
