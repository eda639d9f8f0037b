import { request as requestHttp } from 'node:http';
import { type RequestOptions, request as requestHttps } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createHttpsTransport } from '@trireme/adapter-http';
import {
  createProcessTasks,
  createSystemWorld,
  metricsSocket,
  serveMetrics,
  trustAnchors,
} from '@trireme/adapter-system';
import { readUserText } from '@trireme/adapter-terminal';
import type { JsonValue } from '@trireme/base';
import { CodedError, decodeText } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import { createApiClient, createRequestMetrics } from '@trireme/client';
import { followCharts } from '@trireme/manifests/charts';
import { followManifests } from '@trireme/manifests/host';
import { type ControlLoop, createControlLoops, subjects } from '@trireme/member';
import { caBundle, egressVariable, sha256Hex } from '@trireme/membership';
import { followMembers, holdSecrets, renewedCertificate } from '@trireme/membership/host';
import { certificateFiles, podCas, readMemberRecord, readSecrets, systemPki } from '@trireme/membership/node';
import { type HttpTransport, randomSuffix, sleep, type Time } from '@trireme/ports';
import type { CallExtender, ExtenderRequest } from '@trireme/scheduler/host';
import { formatJson, parseExactJson } from '@trireme/schema';
import { reachableUrl } from '../relayed-nodes.ts';
import type { ControllersOptions } from '../server-options.ts';
import { clusterSettingsIn } from '../settings/agree-on-settings.ts';
import { extraPodCidrOf } from '../settings/extra-pod-ranges.ts';
import { acmeClientOf } from './acme-client.ts';
import { helmKubeconfig, helmProgram } from './helm-program.ts';
import { loadCloud } from './load-cloud.ts';
import { manifestDirectory } from './manifest-directory.ts';
import { readSchedulerSetup } from './read-scheduler-setup.ts';

/** Calls a scheduler extender over HTTP or HTTPS. */
const callExtender: CallExtender = ({ url, body, timeoutMs, tls }) =>
  new Promise<JsonValue>((resolve, reject) => {
    const send = url.startsWith('https:') ? requestHttps : requestHttp;
    const signal = AbortSignal.timeout(timeoutMs);
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, signal, ...tlsOptions(tls) };
    const request = send(url, options, (response) => {
      const { statusCode = 0 } = response;
      text(response)
        .then((answer) => {
          if (statusCode === 200) resolve(answer === '' ? null : parseExactJson(answer));
          else reject(new Error(`${url} answered with status ${statusCode}`));
        })
        .catch(reject);
    });
    request.on('error', reject);
    request.end(formatJson(body));
  });

const compareMs = 5000;

function disabledLoops({ disableScheduler, disableControllerManager }: ControllersOptions): readonly ControlLoop[] {
  return [
    ...(disableScheduler ? ['scheduler' as const] : []),
    ...(disableControllerManager ? ['controllers' as const] : []),
  ];
}

/** Resolves with the reason when the cluster differs from what this process has started with, or the signal aborts. */
async function untilOutdated(
  time: Time,
  dataDir: string,
  used: { readonly rootCa: string; readonly extraPodCidr: string },
  signal: AbortSignal,
) {
  for (await sleep(time, compareMs, signal); !signal.aborted; await sleep(time, compareMs, signal)) {
    const secrets = readSecrets(join(dataDir, 'pki'));
    if (secrets && caBundle(secrets) !== used.rootCa) return 'the cluster has new CAs';
    if (extraPodCidrOf(clusterSettingsIn(dataDir)) !== used.extraPodCidr) return 'the cluster has other ranges of pods';
  }
  return undefined;
}

/** Runs scheduler and controllers until a signal asks them to end, then releases their leases. */
export async function runControllers(options: ControllersOptions): Promise<void> {
  const world = createSystemWorld();
  const scheduler = options.schedulerConfig ? await readSchedulerSetup(options.schedulerConfig) : undefined;
  const { time, random, logger } = world;
  const pki = join(options.dataDir, 'pki');
  const secrets = readSecrets(pki);
  const record = readMemberRecord(options.dataDir);
  if (!secrets || !record)
    throw new CodedError('no-member', `read ${options.dataDir}: it holds no member. Start one with: ./trireme server`);
  const rootCa = caBundle(secrets);
  const held = holdSecrets(secrets, () => undefined);
  const certificates = { time, logger, pki: systemPki, files: certificateFiles(pki), held };
  // The local member comes first. While it restarts, this process renews its leases through the other members.
  let members: readonly string[] = [];
  const endpoints = (): readonly string[] => [...new Set([options.server, ...members])];
  const metrics = createMetrics();
  const requests = createRequestMetrics(metrics, time);
  const connect = async (part: 'controllers' | 'scheduler' | 'manifests' | 'helm'): Promise<HttpTransport> => {
    const certificate = { subject: subjects[part], usages: ['client'] as const };
    const signing = { ca: secrets.ca, chainPem: secrets.caCrossPem, more: { ca: rootCa } };
    const tls = await renewedCertificate(certificates, part, () => signing, certificate);
    return requests.measure(part, createHttpsTransport({ endpoints, tls, http2: true }));
  };
  const transport = await connect('controllers');
  const clients = {
    controllers: createApiClient(transport, { time }),
    scheduler: createApiClient(await connect('scheduler'), { time }),
  };
  if (scheduler && scheduler.ignored.length > 0) {
    logger.log('warn', 'fields of the scheduler configuration have no effect', {
      fields: scheduler.ignored.join(', '),
    });
  }
  const { podCidr, serviceCidr } = record.network;
  const extraPodCidr = extraPodCidrOf(clusterSettingsIn(options.dataDir));
  const { cloudProvider, ingress, loadBalancer = cloudProvider === 'external' ? 'off' : undefined } = options;
  const identity = `${options.identity}_${randomSuffix(random)}`;
  const loops = createControlLoops(
    { time, random, logger, clients, metrics, callExtender },
    {
      identity,
      ...(await podCas(pki, secrets, record.clusterName, time.now())),
      podCidr: `${podCidr},${extraPodCidr}`,
      serviceCidr,
      disabled: disabledLoops(options),
      acme: acmeClientOf(options),
      cloud: await loadCloud(cloudProvider),
      ingress: ingress ?? 'on',
      loadBalancerAddresses:
        loadBalancer === 'nodes' || loadBalancer === 'off' ? loadBalancer : loadBalancer?.split(','),
      scheduler,
      gatewayApi: options.gatewayApi ?? 'on',
    },
  );
  serveMetrics(metricsSocket(options.dataDir, 'controllers'), metrics, logger);
  const tasks = createProcessTasks(world);
  const learnt = (found: readonly string[]): void => {
    members = found.map(reachableUrl);
  };
  tasks.start('follow the members', (signal) => followMembers({ transport, time, logger }, members, learnt, signal));
  logger.log('info', 'starting leader election', { identity });
  tasks.start('run the control loops', (signal) => loops.run(signal));
  if (options.manifestsDir) {
    const manifests = {
      ...{ time, random, logger, metrics },
      servesCharts: options.helmCharts !== 'off',
      directory: manifestDirectory(options.manifestsDir),
      connect: async () => createApiClient(await connect('manifests'), { time }),
    };
    tasks.start('apply the manifests', (signal) => followManifests(manifests, record.name, signal));
  }
  if (options.helmCharts !== 'off') {
    const charts = {
      ...{ time, random, logger, client: clients.controllers, hash: sha256Hex },
      hasEgress: (process.env[egressVariable] ?? record.network.egress) !== 'off',
      helm: helmProgram(() => helmKubeconfig(options.server, secrets, time.now())),
      connect: async () => createApiClient(await connect('helm'), { time }),
    };
    const role = { server: record.name, defines: options.helmCharts === 'on' };
    tasks.start('install the HelmCharts', (signal) => followCharts(charts, role, signal));
  }
  const changed = untilOutdated(time, options.dataDir, { rootCa, extraPodCidr }, tasks.signal);
  logger.log('info', 'ending', { why: await Promise.race([tasks.untilEnd(), changed]) });
  await tasks.stop();
  process.exit();
}

function tlsOptions(tls: ExtenderRequest['tls'] = {}): RequestOptions {
  const { insecure = false, serverName, certData, certFile, keyData, keyFile, caData, caFile } = tls;
  const pem = (data: string | undefined, file: string | undefined): string | undefined =>
    data ? decodeText(Buffer.from(data, 'base64')) : file ? readUserText(file) : undefined;
  const given = {
    servername: serverName,
    cert: pem(certData, certFile),
    key: pem(keyData, keyFile),
    ...trustAnchors(pem(caData, caFile)?.toString()),
  };
  return { rejectUnauthorized: !insecure, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value)) };
}
