import type { Finding } from '@trireme/cluster/node';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { Manifest } from '../objects.ts';

/** A situation in a namespace of its own, and what `why` says about the last of its objects. */
export interface Case {
  readonly objects: readonly Manifest[];
  /** Applied when the first objects have settled. */
  readonly later?: readonly Manifest[];
  /** Applied at that time too, as objects that the Database "web" owns. */
  readonly owned?: readonly Manifest[];
  /** The object "web" of this resource is deleted at that time, in the foreground. */
  readonly deleted?: ResourceRef<ApiObject>;
  /** 'KIND/NAME', to ask about another object. */
  readonly ask?: string;
  /** Asks about the connection to this destination. */
  readonly to?: string;
  readonly chain: string;
  readonly says: string;
  /** Default 'failing'. */
  readonly state?: Finding['state'];
}
