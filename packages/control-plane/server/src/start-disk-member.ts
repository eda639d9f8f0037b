import { readFileSync } from 'node:fs';
import { rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { createNodeDisk } from '@trireme/adapter-disk';
import { type ClientTls, createHttpsTransport, createRemoteConnector, startTls } from '@trireme/adapter-http';
import { programRoot, thisProgram, thisVersion } from '@trireme/adapter-supervisor';
import { addProcessMetrics, askWorker, httpsUrl, systemCiphers, verifySignature } from '@trireme/adapter-system';
import {
  type AdmissionControl,
  type FlowControlOptions,
  type HistoryOptions,
  importObjects,
  type NodeDialer,
} from '@trireme/apiserver';
import { messageOf } from '@trireme/base';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import { zlibCodec } from '@trireme/history-recorder/node';
import { type RunningMember, startMember, subjects } from '@trireme/member';
import { caBundle } from '@trireme/membership';
import {
  createFrontProxy,
  dropOldEncryptionKey,
  kubeletBundle,
  publishCas,
  renewedCertificate,
} from '@trireme/membership/host';
import { adoptedObjectsFile, certificateIssuer, createRsaTokenSigner, readNextStart } from '@trireme/membership/node';
import type { Kv, World } from '@trireme/ports';
import { type Describe, parseExactJson } from '@trireme/schema';
import { defaults } from '@trireme/settings';
import { addVersionMetric, type ClusterFormat, finalizeFormat, isFinalized } from '@trireme/upgrade-api/node';
import { memberAccess } from './access/member-access.ts';
import { openAudit } from './audit/open-audit.ts';
import type { Identity } from './identify.ts';
import { connectKeyService } from './member/connect-key-service.ts';
import { readEncryptionFile } from './member/encryption-file.ts';
import { createNodeDialer } from './member/node-dialer.ts';
import type { Address } from './member-addresses.ts';
import { hasRelayedNodes } from './relayed-nodes.ts';
import type { AccessOptions, AuditOptions, HistoryFlags } from './server-options.ts';
import { checkObjectsCommand } from './server-options.ts';
import type { OpenStore, ServerStore } from './store/server-store.ts';

type Descriptions = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Descriptions of the API's types and fields, from the file that the build writes beside the bundle. Read when first needed. */
function describeFromBuild(): Describe {
  let descriptions: Descriptions | undefined;
  return (typeId, field = '') => {
    descriptions ??= readDescriptions();
    return descriptions[typeId]?.[field];
  };
}

/** Without the file, OpenAPI documents have no descriptions. */
function readDescriptions(): Descriptions {
  try {
    return JSON.parse(readFileSync(join(programRoot(), 'dist/descriptions.json'), 'utf8')) as Descriptions;
  } catch {
    return {};
  }
}

export interface MemberDirectoryOptions {
  readonly dataDirectory: string;
  readonly store: ServerStore;
  /** How long compacted history is kept for backups; 0: it is not. */
  readonly retentionMs: number;
  /** Where other machines reach this member's API. */
  readonly advertise: Address;
  /** Where other members reach this very member. */
  readonly ownUrl: string;
  readonly history: HistoryFlags;
  readonly runtimeConfig?: string | undefined;
  readonly nodePorts?: { readonly from: number; readonly to: number };
  readonly admissionControl: AdmissionControl;
  readonly flowControl: Partial<FlowControlOptions>;
  readonly audit: AuditOptions;
  readonly access: AccessOptions;
  /** The path of an EncryptionConfiguration. */
  readonly encryptionFile: string | undefined;
}

export interface DiskMember extends RunningMember {
  /** Metrics of the store, under etcd's names. */
  readonly storeMetrics: Metrics;
  readonly peers: OpenStore['peers'];
  readonly measureStore: OpenStore['measure'];
  /** Those at /metrics. */
  readonly metrics: Metrics;
  readonly format: ClusterFormat;
  /** Connects to kubelets with a certificate that opens their routes for upgrades. */
  readonly dialNodeAsAdministrator: NodeDialer;
}

/** Starts a member on its directory and its store. */
export async function startDiskMember(
  world: World,
  identity: Identity,
  options: MemberDirectoryOptions,
): Promise<DiskMember> {
  const { time } = world;
  const { record, held, certificates } = identity;
  const { dataDirectory, retentionMs, advertise, runtimeConfig, admissionControl, flowControl } = options;
  const id = BigInt(record.id);
  const kubeletTls = await kubeletCertificate(identity, 'kubelet-client', subjects.kubeletClient);
  const upgradeTls = await kubeletCertificate(identity, 'kubelet-admin', subjects.apiserver);
  const store = await options.store.open(identity);
  const frontProxy = await createFrontProxy(certificates, record.clusterName);
  const metrics = createMetrics();
  addProcessMetrics(metrics);
  addVersionMetric(metrics, thisVersion());
  const connectRemote = createRemoteConnector(hasRelayedNodes() ? async () => false : undefined);
  const audit = await openAudit(world, { dataDirectory, metrics, connectRemote }, options.audit);
  const isFounder = readNextStart(dataDirectory)?.type === 'found';
  const member = await startMember(
    {
      time,
      random: world.random,
      logger: world.logger,
      store: store.ports,
      tokens: createRsaTokenSigner(held),
      verifySignature,
      dialNodes: (client) => createNodeDialer(client, kubeletTls),
      startTls,
      connectRemote,
      frontProxy,
      certificates: certificateIssuer(held, { ...record, ...record.network }, time),
      encryption: {
        ciphers: systemCiphers,
        connectKeyService,
        configurationFile: options.encryptionFile,
        configuration: options.encryptionFile ? readEncryptionFile(options.encryptionFile) : undefined,
        ring: () => held.current().encryptionKey,
        dropOldKey: (kv) => dropOldEncryptionKey(identity.sharedIn(kv)),
      },
      checkElsewhere: askThread([], 'check an object'),
      evaluateElsewhere: askThread(['--expressions'], 'evaluate expressions'),
      describe: describeFromBuild(),
      metrics,
      audit,
      history: await openHistoryFiles(dataDirectory, options.history, upgradeTls).catch((error) => {
        world.logger.log('error', 'this member keeps no history until its next start', { error: messageOf(error) });
        return undefined;
      }),
    },
    {
      id,
      peers: record.peers.map((peer) => ({ id: BigInt(peer.id), url: peer.url })),
      store: { join: record.joined, retentionMs, campaignsAtStart: isFounder },
      prepareStore: isFounder ? (kv) => prepareNewStore(kv, identity, dataDirectory) : undefined,
      isFinalized,
      serviceCidr: record.network.serviceCidr,
      runtimeConfig,
      nodePorts: options.nodePorts,
      admissionControl,
      flowControl,
      access: memberAccess(world, record.name, metrics, options.access),
      advertise: { ip: advertise.host, port: advertise.port, name: record.name, ownUrl: options.ownUrl },
    },
  );
  store.observe(member.store);
  held.onChange(() => publishCas(member.client, frontProxy));
  return {
    ...member,
    storeMetrics: store.metrics,
    peers: store.peers,
    measureStore: store.measure,
    metrics,
    format: { current: undefined },
    dialNodeAsAdministrator: createNodeDialer(member.client, upgradeTls),
    async stop(closeServers) {
      await member.stop(closeServers);
      await audit.close();
      await store.close();
    },
  };
}

async function prepareNewStore(kv: Kv, { held }: Identity, dataDirectory: string): Promise<void> {
  // A new cluster has no earlier release to go back to.
  await finalizeFormat(kv);
  if (!held.current().adopted) return;
  const resources: unknown = parseExactJson(readFileSync(adoptedObjectsFile(dataDirectory), 'utf8'));
  await importObjects(kv, resources as Parameters<typeof importObjects>[1]);
}

/** For the apiserver as a client of kubelets. */
function kubeletCertificate(
  { certificates, record }: Identity,
  name: string,
  subject: typeof subjects.kubeletClient | typeof subjects.apiserver,
) {
  return renewedCertificate(
    certificates,
    name,
    async (secrets) => {
      const kubelets = await kubeletBundle(certificates, secrets, record.clusterName, certificates.time.now());
      // Nodes that joined before kubelets had their own CA have serving certificates of the cluster's CA.
      return { ca: secrets.ca, chainPem: secrets.caCrossPem, more: { ca: kubelets + caBundle(secrets) } };
    },
    { subject, usages: ['client'] },
  );
}

/** Checks and expressions have a thread each, which starts when it is first needed. */
function askThread<Question, Answer>(
  flags: readonly string[],
  purpose: string,
): (question: Question) => Promise<Answer> {
  return askWorker({ program: thisProgram().args.at(-1) ?? '', argv: [checkObjectsCommand, ...flags], purpose });
}

/** Opens the directory of a member's history. `tls`: an administrator's, for the other members. Undefined if history is off. */
async function openHistoryFiles(
  dataDirectory: string,
  {
    historyMaxAge: maxAgeMs = defaults.historyMaxAge,
    historyMaxSize: maxBytes = defaults.historyMaxSize,
  }: HistoryFlags,
  tls: () => ClientTls,
): Promise<HistoryOptions | undefined> {
  const directory = join(dataDirectory, 'history');
  const isOff = maxBytes === 0 || maxAgeMs === 0;
  // The files that a new member finds may be those of another cluster.
  const isNewMember = ['found', 'join'].includes(readNextStart(dataDirectory)?.type ?? '');
  if (isOff || isNewMember) await rm(directory, { recursive: true, force: true });
  if (isOff) return undefined;
  return {
    disk: await createNodeDisk(directory),
    codec: zlibCodec,
    async freeBytes() {
      const { bavail, bsize } = await statfs(directory);
      return bavail * bsize;
    },
    limits: { maxAgeMs, maxBytes },
    connectMember: ({ ip, port, ownUrl }) =>
      createHttpsTransport({ endpoints: [ownUrl ?? httpsUrl({ host: ip, port })], tls }),
  };
}
