import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { certifiedAddresses } from '@trireme/adapter-host-network';
import {
  type DataOwner,
  type FoundData,
  isPartOfMachine,
  type PartData,
  recordData,
  recordRefusal,
  waitForData,
} from '@trireme/adapter-installation';
import { CodedError, messageOf } from '@trireme/base';
import { nodeKeyOf, readOptionalToken } from '@trireme/membership/node';
import type { World } from '@trireme/ports';
import type { AgentOptions } from '../agent-options.ts';
import { type NodeIdentity, nodeFileName, readNodeIdentity } from './node-identity.ts';

type DataOptions = Pick<AgentOptions, 'dataDir' | 'join' | 'token' | 'tokenFile'>;

const askMs = 3000;

export function nodeData(options: DataOptions, root?: string): PartData {
  const { dataDir: directory } = options;
  const token = options.join.length > 0 ? readOptionalToken(options) : undefined;
  return { part: 'agent', directory, root, token, find: async ({ name }) => findNode(join(directory, 'nodes'), name) };
}

/** `name` is empty if the record is damaged. Any node counts then. */
function findNode(nodes: string, name: string): FoundData {
  if (name === '') return { type: existsSync(nodes) ? 'noted' : 'absent' };
  const identity = readNodeIdentity(join(nodes, name));
  if (identity) return { type: 'whole', ...ownerOf(identity) };
  if (!existsSync(join(nodes, name))) return { type: 'absent' };
  return { type: 'damaged', problem: `nodes/${name}/${nodeFileName} is missing or damaged` };
}

function ownerOf({ keys, nodeName, clusterName }: NodeIdentity): DataOwner {
  return { id: nodeKeyOf(keys.kubeletClient), name: nodeName, clusterName, age: 0 };
}

/** Keeps the machine's record of its node. Neither function throws. */
export interface NodeRecorder {
  started(identity: NodeIdentity): void;
  /** The agent ends with this error, and `status` on this machine shows it. */
  refused(error: unknown): void;
}

/** Resolves when the directory holds the node that this machine has had, or a person has given a token for a new one. */
export async function waitForNode(
  { time, logger }: Pick<World, 'time' | 'logger'>,
  options: DataOptions,
): Promise<NodeRecorder> {
  const isOwn = isPartOfMachine('agent', options.dataDir);
  if (isOwn) await waitForData({ time, logger }, nodeData(options));
  const write = (change: (data: PartData) => void): void => {
    try {
      if (isOwn) change(nodeData(options));
    } catch (error) {
      const message = 'cannot record this node, so a later start may not notice that its data is missing';
      logger.log('warn', message, { error: messageOf(error) });
    }
  };
  return {
    started: (identity) => write((data) => recordData(data, ownerOf(identity))),
    refused: (error) => write((data) => recordRefusal(data, error)),
  };
}

/** Throws 'copied' if the node's kubelet answers at the address that the node had before. Call it before the kubelet listens. */
export async function refuseCopiedNode(directory: string, address: string, port: number): Promise<void> {
  const known = readNodeIdentity(directory);
  if (!known || port === 0) return;
  const own = new X509Certificate(known.kubeletServing);
  const [former] = certifiedAddresses(known.kubeletServing);
  if (former === undefined || own.checkIP(address) !== undefined) return;
  if ((await fingerprintAt(former, port)) !== own.fingerprint256) return;
  throw new CodedError(
    'copied',
    `the node ${known.nodeName} already runs at ${former}, so ${directory} is a copy of its data. To move the node here, stop it there for good. To add this machine as another node, give it another host name, delete ${directory}, and run the second line of a new ./trireme token here`,
  );
}

/** Nodes lack the CA of kubelets. The handshake still proves that the server has the key of the certificate that it shows. */
function fingerprintAt(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: askMs }, () => {
      resolve(socket.getPeerCertificate().fingerprint256);
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => resolve(undefined)).on('close', () => resolve(undefined));
  });
}
