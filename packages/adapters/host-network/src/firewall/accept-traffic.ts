import { readFile } from 'node:fs/promises';
import { type CommandResult, runCommand } from '@trireme/adapter-system';
import { CodedError, type IpFamily } from '@trireme/base';
import {
  type ClusterTraffic,
  familyKeywords,
  familyOf,
  firewalldChains,
  foreignChains,
  hooks,
  iptablesChain,
  iptablesPrograms,
  iptablesScript,
  nftDeletions,
  nftInsertions,
} from './cluster-rules.ts';
import { addFirewalldPolicies, removeFirewalldPolicies } from './firewalld-policies.ts';

/**
 * Accepts the cluster's traffic in the firewalls of this machine: Docker drops forwarded packets by default, and ufw and
 * firewalld also those for the machine itself. Idempotent. Call it periodically, because a firewall can start later, or remove
 * these rules when it reloads. Firewalls that drop nothing stay unchanged.
 */
export async function acceptTraffic(traffic: ClusterTraffic): Promise<void> {
  const family = familyOf(traffic);
  for await (const iptables of iptablesBackends(family)) {
    for (const hook of hooks) {
      const present = await runCommand(iptables, ['-w', '-S', hook.toUpperCase()]);
      const stdin = present.code === 0 ? iptablesScript(traffic, hook, present.stdout) : '';
      if (stdin === '') continue;
      must('let pods through iptables', await runCommand(`${iptables}-restore`, ['-w', '--noflush'], { stdin }));
    }
  }
  const chains = await listChains();
  await changeNft('let pods through nftables', foreignChains(chains, family), (listing) =>
    nftInsertions(listing, traffic),
  );
  const ofFirewalld = firewalldChains(chains);
  if (ofFirewalld.length > 0) await addFirewalldPolicies(traffic, ofFirewalld);
}

/** Removes the rules that `acceptTraffic` added under this name. */
export async function forgetTraffic(traffic: Pick<ClusterTraffic, 'name'>, family: IpFamily = 'IPv4'): Promise<void> {
  for await (const iptables of iptablesBackends(family)) {
    for (const hook of hooks) {
      const [builtIn, chain] = [hook.toUpperCase(), iptablesChain(traffic, hook)];
      if ((await runCommand(iptables, ['-w', '-S', chain])).code !== 0) continue;
      const { stdout } = await runCommand(iptables, ['-w', '-S', builtIn]);
      // Two processes that add the rule at the same time can add it twice.
      const jumps = stdout.split('\n').filter((rule) => rule === `-A ${builtIn} -j ${chain}`);
      for (const args of [...jumps.map(() => ['-D', builtIn, '-j', chain]), ['-F', chain], ['-X', chain]])
        must('take the rules for pods out of iptables', await runCommand(iptables, ['-w', ...args]));
    }
  }
  await changeNft('take the rules for pods out of nftables', foreignChains(await listChains(), family), (listing) =>
    nftDeletions(listing, traffic, family),
  );
  await removeFirewalldPolicies(traffic.name, family);
}

/**
 * The programs that reach all rules of iptables. The kernel applies those of both backends, and a program with an iptables of its own,
 * such as Docker from a snap, may use another one than the machine. Asking the legacy backend would load it.
 */
async function* iptablesBackends(family: IpFamily): AsyncGenerator<string> {
  const program = iptablesPrograms[family];
  yield program;
  const legacyTables = await readFile(`/proc/net/${familyKeywords[family]}_tables_names`, 'utf8').catch(() => '');
  if (legacyTables.includes('filter')) yield* [`${program}-legacy`, `${program}-nft`];
}

/** The rules and policies of FORWARD for IPv4 in all backends, as `iptables -S` prints them. */
export async function readForwardRules(): Promise<string> {
  let rules = '';
  for await (const iptables of iptablesBackends('IPv4'))
    rules += (await runCommand(iptables, ['-w', '-S', 'FORWARD'])).stdout;
  return rules;
}

/** Listing the whole ruleset is slow: a service proxy has many thousands of rules. */
async function listChains(): Promise<string> {
  const { code, stdout } = await runCommand('nft', ['--json', 'list', 'chains']);
  return code === 0 && stdout.trim() !== '' ? stdout : '{"nftables":[]}';
}

async function changeNft(
  action: string,
  chains: readonly (readonly string[])[],
  scriptFor: (listing: string) => string,
): Promise<void> {
  for (const chain of chains) {
    const listed = await runCommand('nft', ['--json', 'list', 'chain', ...chain]);
    // Another program may have deleted the chain since.
    const script = listed.code === 0 ? scriptFor(listed.stdout) : '';
    if (script !== '') must(action, await runCommand('nft', ['-f', '-'], { stdin: script }));
  }
}

function must(action: string, { code, stderr }: CommandResult): void {
  if (code !== 0) throw new CodedError('firewall-failed', `${action}: ${stderr.trim() || `code ${code}`}`);
}
