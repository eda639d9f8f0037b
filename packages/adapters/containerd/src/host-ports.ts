import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun, readJsonFile, runCommand } from '@trireme/adapter-system';
import { portmapPlugin } from './cni-config.ts';
import { cniResultFiles } from './cni-results.ts';

/** The fields that CNI's library caches for a sandbox. */
interface CniResult {
  readonly containerId: string;
  readonly ifName: string;
  readonly netns?: string;
  readonly capabilityArgs?: { readonly portMappings?: readonly unknown[] };
  readonly result: { readonly cniVersion: string; readonly ips?: readonly { readonly address: string }[] };
}

export interface HostPortsSetup {
  readonly cniNetwork: string;
  /** The directory with the plugin portmap. */
  readonly cniBin: string;
  /** The ids of the sandboxes that run. */
  readySandboxes(): Promise<readonly string[]>;
}

/**
 * CNI adds the rules of a pod's host ports only once, and `nft flush ruleset` or a firewall's reload deletes them. The returned
 * function adds the missing ones again, and returns the ids of their sandboxes. Without host ports, it starts no program.
 */
export function createHostPortRepair(setup: HostPortsSetup): () => Promise<readonly string[]> {
  let known = new Map<string, CniResult | undefined>();
  return async () => {
    const files = cniResultFiles(setup);
    known = new Map(files.map((file) => [file, known.get(file) ?? readJsonFile<CniResult>(file)]));
    const mapped = [...known].flatMap(([file, each]) =>
      each?.capabilityArgs?.portMappings?.length ? [{ file, ...each }] : [],
    );
    if (mapped.length === 0) return [];
    const ready = await setup.readySandboxes();
    const listings = new Map<string, string | undefined>();
    const restored: string[] = [];
    for (const sandbox of mapped.filter(({ containerId }) => ready.includes(containerId))) {
      const program = sandbox.result.ips?.every(({ address }) => address.includes(':')) ? 'ip6tables' : 'iptables';
      if (!listings.has(program)) listings.set(program, await listRules(program));
      if (listings.get(program)?.includes(sandbox.containerId) !== false) continue;
      await portmap(setup, 'ADD', sandbox);
      // The pod may have ended meanwhile, and its rules would take the port from the next pod.
      if (existsSync(sandbox.file)) restored.push(sandbox.containerId);
      else await portmap(setup, 'DEL', sandbox);
    }
    return restored;
  };
}

/** The rules that lead to pods, each with the id of its sandbox. Undefined without the program. */
async function listRules(program: string): Promise<string | undefined> {
  const { code, stdout } = await runCommand(program, ['-w', '-t', 'nat', '-S', 'CNI-HOSTPORT-DNAT']);
  return code === 127 ? undefined : stdout;
}

async function portmap(
  { cniNetwork, cniBin }: HostPortsSetup,
  command: 'ADD' | 'DEL',
  sandbox: CniResult,
): Promise<void> {
  const { containerId, ifName, netns = '/dev/null', capabilityArgs: runtimeConfig, result: prevResult } = sandbox;
  const variables = {
    COMMAND: command,
    CONTAINERID: containerId,
    IFNAME: ifName,
    NETNS: netns,
    NETNS_OVERRIDE: 1,
    PATH: cniBin,
  };
  const config = { ...portmapPlugin, cniVersion: prevResult.cniVersion, name: cniNetwork, runtimeConfig, prevResult };
  const settings = Object.entries(variables).map(([name, value]) => `CNI_${name}=${value}`);
  await mustRun('env', [...settings, join(cniBin, 'portmap')], { stdin: JSON.stringify(config) });
}
