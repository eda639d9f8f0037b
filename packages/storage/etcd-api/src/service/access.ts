import type { Bytes } from '@trireme/base';
import { anonymousCaller, type Kv, type StoreAuth, StoreAuthError, type StoreCaller } from '@trireme/ports';
import type { AlarmRequestMessage } from '../mapping/index.ts';
import type { RpcCaller } from './rpc.ts';

/** Hashes passwords with bcrypt. This takes long by design, so an implementation must not block the event loop. */
export interface Passwords {
  hash(password: string): Promise<Bytes>;
  matches(password: string, hash: Bytes): Promise<boolean>;
}

/** Users and roles of the store. Without them, every caller that the transport accepts has full access. */
export interface UserDeps {
  readonly store: StoreAuth;
  readonly passwords: Passwords;
  /** Default: tokens that the store's members remember. */
  readonly signedTokens?: SignedTokens | undefined;
  /** As etcd's `--client-cert-auth`: a caller without a token is the user that its certificate names. */
  readonly trustsCertificates?: boolean | undefined;
}

/** Tokens that contain their user, so that no member needs to remember them. */
export interface SignedTokens {
  sign(caller: StoreCaller): Promise<string>;
  /** Undefined if the token is invalid or has expired. */
  verify(token: string): Promise<StoreCaller | undefined>;
}

/** What callers may do. */
export interface Access {
  /** The store with the permissions of the caller. */
  kvOf(caller: RpcCaller | undefined): Kv;
  identify(caller: RpcCaller | undefined): Promise<StoreCaller>;
  /** Rejects if the caller may not use the method. Undefined if no check is needed. */
  check(path: string, request: object | undefined, caller: RpcCaller | undefined): Promise<void> | undefined;
}

/** Who may call a method that is not about keys: users with the role root, or all users. */
const allowed: ReadonlyMap<string, 'root' | 'users'> = new Map([
  ['/etcdserverpb.Cluster/MemberList', 'users'],
  ['/etcdserverpb.Cluster/MemberAdd', 'root'],
  ['/etcdserverpb.Cluster/MemberRemove', 'root'],
  ['/etcdserverpb.Cluster/MemberUpdate', 'root'],
  ['/etcdserverpb.Cluster/MemberPromote', 'root'],
  ['/etcdserverpb.Maintenance/Status', 'users'],
  ['/etcdserverpb.Maintenance/Alarm', 'root'],
  ['/etcdserverpb.Maintenance/Defragment', 'root'],
  ['/etcdserverpb.Maintenance/Hash', 'root'],
  ['/etcdserverpb.Maintenance/HashKV', 'root'],
  ['/etcdserverpb.Maintenance/Snapshot', 'root'],
  ['/etcdserverpb.Maintenance/MoveLeader', 'root'],
  ['/etcdserverpb.Maintenance/Downgrade', 'root'],
]);

export function createAccess({ kv, users }: { readonly kv: Kv; readonly users?: UserDeps | undefined }): Access {
  if (!users) return { kvOf: () => kv, identify: async () => anonymousCaller, check: () => undefined };
  const { store, signedTokens, trustsCertificates = false } = users;

  const callerOf = async (token: string): Promise<StoreCaller | undefined> => {
    if (signedTokens) return signedTokens.verify(token);
    const user = await store.userOfToken(token);
    return user === undefined ? undefined : { user, revision: store.state().revision };
  };
  const identify = async (caller: RpcCaller | undefined): Promise<StoreCaller> => {
    const { isEnabled, revision } = store.state();
    if (!isEnabled || !caller) return anonymousCaller;
    const token = caller.metadata('token') ?? caller.metadata('authorization');
    if (token !== undefined) {
      const found = await callerOf(token.replace(/^Bearer /, ''));
      if (!found) throw new StoreAuthError('invalid-token', 'The token is unknown or has expired. Authenticate again.');
      return found;
    }
    // As in etcd, JSON callers need a token even if they show a certificate.
    const name = trustsCertificates && !caller.isJson ? caller.certificate?.commonName : undefined;
    return name === undefined ? anonymousCaller : { user: name, revision };
  };
  const require = async (who: 'root' | 'users', caller: RpcCaller | undefined): Promise<void> => {
    const identified = await identify(caller);
    if (who === 'root') store.checkAdmin(identified);
    else if (store.state().isEnabled && identified.revision === 0)
      throw new StoreAuthError('user-name-empty', 'Authentication is enabled, and the caller gave no credentials.');
  };

  return {
    identify,
    // At revision 1 no user or role was ever created, so the store needs no checks.
    kvOf: (caller) => (store.state().revision === 1 ? kv : store.kvFor(() => identify(caller))),
    check(path, request, caller) {
      const who = allowed.get(path);
      if (!who || !store.state().isEnabled) return undefined;
      const isAlarmList = path.endsWith('/Alarm') && !(request as AlarmRequestMessage).action;
      return require(isAlarmList ? 'users' : who, caller);
    },
  };
}
