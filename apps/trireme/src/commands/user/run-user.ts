import { existsSync, writeFileSync } from 'node:fs';
import { withCluster } from '@trireme/adapter-credentials';
import { createSystemWorld, memberUrl } from '@trireme/adapter-system';
import { formatTable, withCommandName } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { mergedNames } from '@trireme/dev-cluster';
import { accessOf, connect, type Target } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';
import type { CertificateDeps } from './request-certificate.ts';
import { createUser, listUsers, removeUser } from './users.ts';

export interface CreateUserOptions extends ClusterOptions {
  /** A ClusterRole. */
  readonly role: string;
  /** Absent: the role applies to the whole cluster. */
  readonly namespace?: string;
  readonly days: number;
  /** Absent: NAME.kubeconfig. */
  readonly out?: string;
  readonly address?: string;
}

function depsOf(target: Target): CertificateDeps {
  const world = createSystemWorld('error');
  return { ...world, client: createApiClient(connect(target), world) };
}

export async function runCreate(name: string, options: CreateUserOptions): Promise<void> {
  const { role, namespace, days, out = `${name}.kubeconfig`, address } = options;
  if (existsSync(out))
    throw new CodedError('file-exists', `create user "${name}": the file ${out} exists. Give another with --out`);
  const target = options.target();
  const { url, tls } = accessOf(target);
  const {
    certificatePem: cert,
    privateKeyPem: key,
    expires,
  } = await createUser(depsOf(target), {
    name,
    role,
    namespace,
    days,
  });
  const server = address === undefined ? url : memberUrl(address);
  const { cluster } = mergedNames(target.name);
  const context = `${name}@${cluster}`;
  const empty = { contexts: [{ name: context, context: namespace === undefined ? {} : { namespace } }] };
  const config = withCluster(empty, { cluster, user: name, context }, { server, ca: tls.ca ?? '', cert, key });
  writeFileSync(out, `${JSON.stringify(config, null, 2)}\n`, { mode: 0o600, flag: 'wx' });
  const scope = namespace === undefined ? 'in the whole cluster' : `in the namespace ${namespace}`;
  say(
    `${name} has the role ${role} ${scope} until ${expires.slice(0, 10)}. Give them the file ${out}, which contains their key.`,
  );
  say(`Try it: ./trireme kubectl --kubeconfig ${out} auth whoami`);
}

export async function runList(options: ClusterOptions): Promise<void> {
  const { client, time } = depsOf(options.target());
  const users = await listUsers(client);
  if (users.length === 0) {
    say('There are no users. Create one with: ./trireme user create NAME --role view');
    return;
  }
  const rows = users.map(({ name, role, namespace, expires }) => {
    const isOver = Date.parse(expires) <= time.now();
    return [name, role, namespace ?? '(all)', `${expires.slice(0, 10)}${isOver ? ' (expired)' : ''}`];
  });
  process.stdout.write(`${formatTable(['USER', 'ROLE', 'NAMESPACE', 'EXPIRES'], rows)}\n`);
}

export async function runRemove(name: string, options: ClusterOptions): Promise<void> {
  const { user, otherBindings } = await removeUser(depsOf(options.target()).client, name);
  const until = user.expires.slice(0, 10);
  say(`${name} no longer has the role ${user.role}.`);
  say(
    `The certificate stays valid until ${until}, but allows only what every authenticated user may do: read the version and the list of resources, and ask for their own permissions.`,
  );
  if (otherBindings.length === 0) return;
  say(`These bindings still name ${name}, and the certificate can use them. Delete those that you do not need:`);
  for (const binding of otherBindings) say(`  ${binding}`);
}

function say(text: string): void {
  process.stderr.write(`${withCommandName(text)}\n`);
}
