import { createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSystemWorld, untilEndSignal } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import { type CreateClusterOptions, createCluster, type HttpsOptions } from '@trireme/cluster/node';
import { rsaTokenSignerOf } from '@trireme/membership/node';
import type { World } from '@trireme/ports';
import { memberAccess, readAdmissionControl, readProxyCa } from '@trireme/server';
import { sectionOptions } from '@trireme/settings';
import { type ApiServerFlags, nodesVariable } from './command-options.ts';

/** envtest always gives these flags, and the cluster does what they ask without reading them. */
const satisfied = /^--(allow-privileged=true$|etcd-servers=|service-account-key-file=|insecure-port=0$)/;
const parentCheckMs = 1000;

/** Serves a cluster until a signal arrives or the test's process is gone. It writes no file. */
export async function runApiServer(flags: ApiServerFlags, otherArguments: readonly string[]): Promise<void> {
  const parent = process.ppid;
  const world = createSystemWorld('warn');
  for (const flag of otherArguments.filter((each) => !satisfied.test(each)))
    world.logger.log('warn', 'this flag of kube-apiserver has no effect in Trireme', { flag });
  // envtest gives its programs a process group of their own, so no signal reaches them when the test is killed.
  setInterval(() => process.ppid !== parent && process.exit(1), parentCheckMs).unref();
  await createCluster(clusterOptions(world, flags, readNodes()));
  await untilEndSignal();
  process.exit(0);
}

function readNodes(): number | undefined {
  const text = process.env[nodesVariable]?.trim();
  if (!text) return undefined;
  if (/^\d+$/.test(text)) return Number(text);
  throw new CodedError('bad-options', `read ${nodesVariable}: '${text}' is no number of nodes. Give 0 or more.`);
}

function clusterOptions(world: World, flags: ApiServerFlags, nodes: number | undefined): CreateClusterOptions {
  const { serviceAccountSigningKeyFile: keyFile, serviceClusterIpRange: serviceCidr, runtimeConfig } = flags;
  const access = sectionOptions('access', flags);
  const modes = access.authorizationMode?.split(',');
  // envtest asks for RBAC alone, which grants kubelets nothing.
  const withNodes = nodes && modes && !modes.includes('Node') && { authorizationMode: ['Node', ...modes].join() };
  const audiences = flags.apiAudiences.flatMap((names) => names.split(','));
  return {
    ...(nodes === undefined ? { controllers: 'off' } : { nodes }),
    ...(keyFile && signerOption(world, readFileSync(keyFile, 'utf8'))),
    ...(serviceCidr && { serviceCidr, podCidr: podRangesFor(serviceCidr) }),
    ...(runtimeConfig && { runtimeConfig }),
    https: httpsOptions(flags),
    admission: readAdmissionControl(flags),
    access: {
      ...memberAccess(world, 'envtest', createMetrics(), { ...access, ...withNodes }),
      tokenIssuer: flags.serviceAccountIssuer,
      audiences: audiences.length > 0 ? audiences : undefined,
    },
    logger: world.logger,
  };
}

/** Tokens are always RS256, and newer versions of envtest make an elliptic-curve key. */
function signerOption({ logger }: World, keyPem: string): Pick<CreateClusterOptions, 'tokenSigner'> {
  if (createPublicKey(keyPem).asymmetricKeyType === 'rsa') return { tokenSigner: rsaTokenSignerOf(keyPem) };
  logger.log(
    'warn',
    'the key for service account tokens is not an RSA key, so only this cluster can verify its tokens',
  );
  return {};
}

/** A range for each IP family of the Services. */
function podRangesFor(serviceCidr: string): string {
  return serviceCidr
    .split(',')
    .map((range) => (range.includes(':') ? 'fd00:10:244::/56' : '10.128.0.0/9'))
    .join();
}

function httpsOptions(flags: ApiServerFlags): HttpsOptions {
  const { certDir, clientCaFile } = flags;
  const cert = flags.tlsCertFile ?? (certDir && join(certDir, 'apiserver.crt'));
  const key = flags.tlsPrivateKeyFile ?? (certDir && join(certDir, 'apiserver.key'));
  const read = (path: string): string => readFileSync(path, 'utf8');
  return {
    port: flags.securePort,
    host: flags.bindAddress,
    certificate: cert && key ? { cert: read(cert), key: read(key) } : undefined,
    clientCa: clientCaFile && read(clientCaFile),
    proxyCa: readProxyCa(flags),
  };
}
