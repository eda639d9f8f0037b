import { spawn } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync, hash, type KeyObject, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { commandEnvironment, runCommand } from '@trireme/adapter-system';
import { messageOf, minuteMs } from '@trireme/base';
import type { AcmeAccount, AcmeClient, AcmeFailure, CancelSignal } from '@trireme/ports';
import { rateLimited, readFailure } from './read-failure.ts';

interface LegoOptions extends Pick<AcmeClient, 'directory' | 'dnsProvider'> {
  readonly email: string;
  /** The CA of the directory's own certificate. Default: those of the machine. */
  readonly caFile?: string | undefined;
  /** HOST or HOST:PORT. Default: those of the machine; if it has none, lego asks public ones. */
  readonly dnsResolvers?: readonly string[] | undefined;
  /** Created for each call, and removed after it. */
  readonly workDirectory: string;
  /** The provider's credentials and settings. Called for each order, so that a new key needs no restart. */
  variables(): Readonly<Record<string, string>>;
}

interface Call {
  readonly isVersion4: boolean;
  /** Resolves with undefined after a success. */
  run(args: readonly string[]): Promise<AcmeFailure | undefined>;
}

/** Some DNS providers need a quarter of an hour to publish a record. */
const limitMinutes = 30;
const maxLogLength = 65_536;

export function createLego(options: LegoOptions): AcmeClient {
  const { email, directory, dnsProvider, dnsResolvers = [], workDirectory } = options;
  const common = [`--server=${directory}`, `--email=${email}`, `--path=${workDirectory}`, '--accept-tos'];
  // The nodes answer HTTP-01. With a web root, lego opens no port.
  const challenge = dnsProvider
    ? [`--dns=${dnsProvider}`, ...dnsResolvers.map((each) => `--dns.resolvers=${each}`)]
    : ['--http', `--http.webroot=${workDirectory}`];
  const home = join(workDirectory, 'accounts', new URL(directory).host.replaceAll(':', '_'), email);
  return {
    directory,
    dnsProvider,
    hostsOf,
    // lego 4 registers a given key with the first order. lego 5 registers only its own keys, and looks up given ones.
    createAccount: (signal) =>
      withLego(options, signal, async ({ isVersion4, run }) => {
        if (isVersion4) {
          const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
          return accountOf(privateKey);
        }
        const failure = await run(['accounts', 'register', ...common]);
        return failure ?? accountOf(createPrivateKey(readFileSync(join(home, `${email}.key`))));
      }),
    order: (accountKey, hosts, signal) =>
      withLego(options, signal, async ({ isVersion4, run }) => {
        mkdirSync(join(home, 'keys'), { recursive: true });
        writeFileSync(join(home, isVersion4 ? 'keys' : '', `${email}.key`), accountKey, { mode: 0o600 });
        if (!isVersion4) writeFileSync(join(home, 'account.json'), JSON.stringify({ id: email, email }));
        // The first host becomes the common name, which has at most 64 bytes.
        const domains = hosts.toSorted((a, b) => a.length - b.length).map((host) => `--domains=${host}`);
        const flags = [...common, ...challenge, ...domains];
        const failure = await run(
          isVersion4 ? [...flags, '--filename=tls', 'run'] : ['run', '--cert.name=tls', ...flags],
        );
        if (failure) return failure;
        const read = (name: string): string => readFileSync(join(workDirectory, 'certificates', name), 'utf8');
        const certificate = read('tls.crt');
        return { certificate, key: read('tls.key'), expiresMs: new X509Certificate(certificate).validToDate.getTime() };
      }),
  };
}

function hostsOf(certificate: string): readonly string[] {
  try {
    const names = new X509Certificate(certificate).subjectAltName?.toLowerCase().split(', ') ?? [];
    return names.flatMap((name) => /^dns:(.+)/.exec(name)?.[1] ?? []);
  } catch {
    return [];
  }
}

/** lego 4 reads only keys in the form SEC 1. */
function accountOf(key: KeyObject): AcmeAccount {
  const { crv, kty, x, y } = key.export({ format: 'jwk' });
  return {
    key: String(key.export({ type: 'sec1', format: 'pem' })),
    thumbprint: hash('sha256', JSON.stringify({ crv, kty, x, y }), 'base64url'),
  };
}

async function withLego<T>(
  options: LegoOptions,
  signal: CancelSignal,
  use: (call: Call) => Promise<T>,
): Promise<T | AcmeFailure> {
  const clear = (): void => rmSync(options.workDirectory, { recursive: true, force: true });
  let failure: AcmeFailure['failure'] = 'not-sent';
  try {
    const help = await runCommand('lego', ['--help']);
    if (help.code !== 0)
      throw new Error(help.code === 127 ? 'it is missing. Install lego on each server' : help.stderr);
    const variables = options.variables();
    clear();
    mkdirSync(options.workDirectory, { recursive: true, mode: 0o700 });
    const run: Call['run'] = (args) => {
      failure = 'other';
      return runLego(options, variables, args, signal);
    };
    // Debian's build reports its version as 'dev'. Since version 5, flags belong to commands.
    return await use({ isVersion4: help.stdout.includes('--domains'), run }).finally(clear);
  } catch (error) {
    return { failure, message: `run lego on ${hostname()}: ${messageOf(error)}` };
  }
}

async function runLego(
  { workDirectory, caFile }: LegoOptions,
  variables: Readonly<Record<string, string>>,
  args: readonly string[],
  signal: CancelSignal,
): Promise<AcmeFailure | undefined> {
  if (signal.aborted) throw new Error('the server has stopped the order');
  const env = {
    ...commandEnvironment(),
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /^(https?|no)_proxy$/i.test(name))),
    ...variables,
    ...(caFile && { LEGO_CA_CERTIFICATES: caFile }),
    LEGO_LOG_FORMAT: 'json',
  };
  const child = spawn('lego', args, { env, cwd: workDirectory, stdio: ['ignore', 'pipe', 'pipe'] });
  const end = (): void => {
    child.kill('SIGKILL');
    // A script of a provider may outlive lego, and hold these open.
    for (const stream of [child.stdout, child.stderr]) stream.destroy();
  };
  let log = '';
  const append = (text: string): void => {
    log = (log + text).slice(-maxLogLength);
    // lego 5 would sleep until the limit ends, and hold up all other orders.
    if (log.includes(rateLimited) && log.endsWith('\n')) end();
  };
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', append);
  const limit = setTimeout(end, limitMinutes * minuteMs);
  signal.addEventListener('abort', end);
  const [code] = await once(child, 'close').finally(() => {
    clearTimeout(limit);
    signal.removeEventListener('abort', end);
  });
  if (code === 0) return undefined;
  const result = readFailure(log, Object.values(variables));
  if (result.message && (code !== null || result.failure !== 'other')) return result;
  return { ...result, message: `lego did not finish. ${result.message}`.trim() };
}
