import { readFile } from 'node:fs/promises';
import { runCommand } from '@trireme/adapter-system';
import type { IpFamily } from '@trireme/base';
import { applyNetworkPlan } from './apply-plan.ts';
import type { NetworkStep } from './network-step.ts';

/** Enables packet forwarding, which nodes need. */
export async function enableForwarding(families: readonly IpFamily[]): Promise<void> {
  // Fails if the module is built into the kernel or this process cannot load modules. The following steps tolerate both.
  await runCommand('modprobe', ['br_netfilter']);
  await applyNetworkPlan(forwardingSteps(families));
}

/** Enables forwarding again if another program has switched it off, as `sysctl --system` may. Returns the settings that were off. */
export async function restoreForwarding(families: readonly IpFamily[]): Promise<readonly string[]> {
  const reset: string[] = [];
  for (const step of forwardingSteps(families)) {
    if (step.do !== 'sysctl') continue;
    const value = await readFile(`/proc/sys/${step.key}`, 'utf8').catch(() => step.value);
    if (value.trim() !== step.value) reset.push(step.key);
  }
  if (reset.length > 0) await enableForwarding(families);
  return reset;
}

/** Kernel settings for pods and Services that are off by default. */
export function forwardingSteps(families: readonly IpFamily[], netns?: string): readonly NetworkStep[] {
  const where = netns === undefined ? {} : { netns };
  return families.flatMap((family): readonly NetworkStep[] => [
    ...routerSteps(family, netns),
    // Pods on the same bridge can connect through a Service. The proxy must also translate the replies.
    {
      do: 'sysctl',
      ...where,
      key: `net/bridge/bridge-nf-call-${family === 'IPv4' ? 'iptables' : 'ip6tables'}`,
      value: '1',
      optional: true,
    },
  ]);
}

/** Makes the kernel forward packets. In a namespace of our own, no route comes from a router. */
export function routerSteps(family: IpFamily, netns?: string): readonly NetworkStep[] {
  const where = netns === undefined ? {} : { netns };
  if (family === 'IPv4') return [{ do: 'sysctl', ...where, key: 'net/ipv4/ip_forward', value: '1' }];
  return [
    ...(netns === undefined ? [{ do: 'keep-ipv6-routes' } as const] : []),
    { do: 'sysctl', ...where, key: 'net/ipv6/conf/all/forwarding', value: '1' },
  ];
}
