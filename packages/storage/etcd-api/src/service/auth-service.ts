import { type Bytes, emptyBytes, fromBase64, utf8Length } from '@trireme/base';
import type { AuthChange, CancelSignal, Kv, StoreAuthErrorCode, StoreCaller } from '@trireme/ports';
import {
  type AuthenticateRequestMessage,
  authError,
  headerToMessage,
  type NamedRequestMessage,
  ownBytes,
  type PasswordRequestMessage,
  permissionFromMessage,
  type RoleGrantPermissionRequestMessage,
  type RoleRequestMessage,
  type RoleRevokePermissionRequestMessage,
  RpcError,
  type UserAddRequestMessage,
  type UserRoleRequestMessage,
} from '../mapping/index.ts';
import type { Access, UserDeps } from './access.ts';
import { authReadMethods } from './auth-reads.ts';
import { type RpcCaller, type RpcMethod, unary } from './rpc.ts';
import { headerOf, type ServiceDeps } from './service-deps.ts';

/** The answers of an etcd without authentication, users and roles. */
const refused: readonly (readonly [method: string, failure: StoreAuthErrorCode])[] = [
  ['AuthEnable', 'root-user-not-found'],
  ['Authenticate', 'auth-not-enabled'],
  ['UserAdd', 'auth-not-enabled'],
  ['UserGet', 'user-not-found'],
  ['UserDelete', 'user-not-found'],
  ['UserChangePassword', 'user-not-found'],
  ['UserGrantRole', 'user-not-found'],
  ['UserRevokeRole', 'user-not-found'],
  ['RoleAdd', 'auth-not-enabled'],
  ['RoleGet', 'role-not-found'],
  ['RoleDelete', 'role-not-found'],
  ['RoleGrantPermission', 'role-not-found'],
  ['RoleRevokePermission', 'role-not-found'],
];
/** etcd's initial value. */
const authRevision = 1;

/** etcd has no status for this error and sends its plain text. */
const passwordForNoPasswordUser = 'auth: authentication failed, password was given for no password user';

/** Checks a password and returns a token. */
async function authenticate(
  { store, passwords, signedTokens }: UserDeps,
  name: string,
  password: string,
  signal: CancelSignal,
): Promise<string> {
  for (;;) {
    const { isEnabled, revision, users } = await store.currentState({ signal });
    if (!isEnabled) throw authError('auth-not-enabled');
    const user = users.get(name);
    if (user?.hasNoPassword) throw new RpcError('unknown', passwordForNoPasswordUser);
    if (!user || !(await passwords.matches(password, user.password))) throw authError('authentication-failed');
    const token = await (signedTokens?.sign({ user: name, revision }) ?? store.createToken(name, { signal }));
    // The password may have changed while it was compared.
    if (store.state().revision === revision) return token;
  }
}

/** bcrypt ignores all further bytes. */
const maxPasswordBytes = 72;

type Deps = Pick<ServiceDeps, 'kv' | 'users'> & { readonly access: Access };

/** Users and roles. */
export function authMethods({ kv, users, access }: Deps): readonly RpcMethod[] {
  if (!users) return closedAuthMethods({ kv });
  const { store, passwords } = users;
  const header = async () => headerToMessage(await headerOf(kv));

  /** A method that changes users or roles. Every member checks the caller's permission when it applies the change. */
  const changes = <Request extends object>(
    name: string,
    changeOf: (request: Request, caller: StoreCaller) => AuthChange | Promise<AuthChange>,
  ): RpcMethod =>
    auth(name, async (request: Request, signal, rpcCaller) => {
      const caller = await access.identify(rpcCaller);
      await store.change(await changeOf(request, caller), caller, { signal });
      return { header: await header() };
    });
  const hashFor = async (password: string, caller: StoreCaller) => {
    // Hashing is expensive, so only administrators may cause it.
    store.checkAdmin(caller);
    if (utf8Length(password) > maxPasswordBytes)
      throw new RpcError('unknown', `bcrypt: password length exceeds ${maxPasswordBytes} bytes`);
    return passwords.hash(password);
  };

  return [
    changes('AuthEnable', () => ({ type: 'enable' })),
    changes('AuthDisable', () => ({ type: 'disable' })),
    auth('AuthStatus', async (_request, signal, caller) => {
      await access.identify(caller);
      const { isEnabled, revision } = await store.currentState({ signal });
      return { header: await header(), enabled: isEnabled, authRevision: revision };
    }),
    auth('Authenticate', async ({ name, password }: AuthenticateRequestMessage, signal) => {
      const token = await authenticate(users, name ?? '', password ?? '', signal);
      return { header: await header(), token };
    }),
    changes('UserAdd', async ({ name, password, options }: UserAddRequestMessage, caller) => {
      const hasNoPassword = options?.noPassword ?? false;
      const hash = hasNoPassword ? emptyBytes : await hashFor(password ?? '', caller);
      return { type: 'add-user', name: name ?? '', password: hash, hasNoPassword };
    }),
    changes('UserChangePassword', async ({ name, password, hashedPassword }: PasswordRequestMessage, caller) => ({
      type: 'change-password',
      name: name ?? '',
      password: password ? await hashFor(password, caller) : givenHash(hashedPassword ?? ''),
    })),
    changes('UserDelete', ({ name }: NamedRequestMessage) => ({ type: 'delete-user', name: name ?? '' })),
    changes('UserGrantRole', ({ user, role }: UserRoleRequestMessage) => ({
      type: 'grant-role',
      user: user ?? '',
      role: role ?? '',
    })),
    changes('UserRevokeRole', ({ name, role }: UserRoleRequestMessage) => ({
      type: 'revoke-role',
      user: name ?? '',
      role: role ?? '',
    })),
    changes('RoleAdd', ({ name }: NamedRequestMessage) => ({ type: 'add-role', name: name ?? '' })),
    changes('RoleDelete', ({ role }: RoleRequestMessage) => ({ type: 'delete-role', name: role ?? '' })),
    changes('RoleGrantPermission', ({ name, perm }: RoleGrantPermissionRequestMessage) => {
      if (!perm) throw new RpcError('invalid-argument', 'etcdserver: permission not given');
      return { type: 'grant-permission', role: name ?? '', permission: permissionFromMessage(perm) };
    }),
    changes('RoleRevokePermission', ({ role, key, rangeEnd }: RoleRevokePermissionRequestMessage) => ({
      type: 'revoke-permission',
      role: role ?? '',
      range: { key: ownBytes(key), rangeEnd: ownBytes(rangeEnd) },
    })),
    ...authReadMethods({ store, access, header }),
  ];
}

function auth<Request extends object>(
  name: string,
  handle: (request: Request, signal: CancelSignal, caller?: RpcCaller) => Promise<object>,
): RpcMethod {
  return unary(`/etcdserverpb.Auth/${name}`, handle);
}

/** Clients may send a bcrypt hash instead of a new password, in base64. */
function givenHash(text: string): Bytes {
  const hash = fromBase64(text);
  if (hash) return hash;
  throw new RpcError('unknown', passwordForNoPasswordUser);
}

/** For a server where only certificates decide about access: authentication is off and cannot be enabled. */
function closedAuthMethods({ kv }: { readonly kv: Kv }): readonly RpcMethod[] {
  const header = async () => headerToMessage(await headerOf(kv));
  return [
    unary('/etcdserverpb.Auth/AuthStatus', async () => ({ header: await header(), enabled: false, authRevision })),
    unary('/etcdserverpb.Auth/UserList', async () => ({ header: await header() })),
    unary('/etcdserverpb.Auth/RoleList', async () => ({ header: await header() })),
    unary('/etcdserverpb.Auth/AuthDisable', async () => ({ header: await header() })),
    ...refused.map(([method, failure]) =>
      unary(`/etcdserverpb.Auth/${method}`, async () => {
        throw authError(failure);
      }),
    ),
  ];
}
