import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { namesIn } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { AgentOptions } from './agent-options.ts';
import { nodeFileName } from './identity/node-identity.ts';

/** The name of the node of an agent. The host name counts only for a new node: volumes are bound to the name of theirs. */
export function nodeNameOf(
  { nodeName, dataDir }: Pick<AgentOptions, 'nodeName' | 'dataDir'>,
  hostName = hostname().toLowerCase(),
): string {
  if (nodeName) return nodeName;
  const nodes = join(dataDir, 'nodes');
  const has = (file: string) => namesIn(nodes).filter((name) => existsSync(join(nodes, name, file)));
  const joined = has(nodeFileName);
  // A node that has lost its identity, or has left its cluster, still has its volumes. A key alone is from a refused join.
  const used = joined.length > 0 ? joined : has('kubelet');
  if (used.includes(hostName)) return hostName;
  if (used.length <= 1) return used[0] ?? hostName;
  throw new CodedError(
    'bad-flag',
    `start the agent: the host name is now ${hostName}, and ${nodes} has the nodes ${used.join(', ')}. Give --node-name with the node that this machine is`,
  );
}
