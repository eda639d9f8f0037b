import type { AgentOptions } from '@trireme/agent';
import { pullProxyVariable } from '@trireme/membership';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { withConfig } from '../config/apply-config.ts';
import { egressOption } from '../options/egress.ts';
import {
  directory,
  duration,
  examples,
  integerIn,
  ipAddresses,
  joinTimeout,
  logLevel,
  machineName,
  memberAddress,
  nodePodRange,
  proxyUrl,
  repeated,
  withContainers,
} from '../options/index.ts';
import { tokenFileOption, tokenOption } from '../options/token.ts';
import { withCloud } from './cloud-options.ts';
import { withEviction } from './eviction-options.ts';
import { withNetwork } from './network-options.ts';
import { withRegistration } from './registration-options.ts';
import { reservedResources } from './reserved-resources.ts';

export function registerAgent(program: Command): void {
  const command = withConfig(program.command('agent'))
    .description('run a node: kubelet, service proxy, DNS and its own containerd')
    .option('--data-dir <path>', 'the directory for all data of the node', directory, '/var/lib/trireme/agent')
    .option('--log-dir <path>', 'the directory for the logs of pods and containers', directory, '/var/log')
    .option(
      '--pod-manifest-path <path>',
      'a directory with static pods as YAML or JSON files (default: none)',
      directory,
    )
    .option(
      '--shutdown-grace-period <duration>',
      'end all pods within this time when the machine shuts down; without systemd, when the agent ends (default: pods continue)',
      duration,
    )
    .option(
      '--shutdown-grace-period-critical-pods <duration>',
      'the part of that time for critical pods, which end last (default: 0)',
      duration,
    )
    .option(
      '--system-reserved <amounts>',
      'resources that pods cannot use: cpu=200m,memory=500Mi,pid=1000 (default: none)',
      reservedResources,
    )
    .option('--protect-kernel-defaults', 'refuse to start if the kernel has other parameters than a kubelet expects')
    .addOption(
      new Option(
        '--streaming-connection-idle-timeout <duration>',
        'close exec, attach and port-forward connections without traffic; 0: never',
      )
        .default(14_400_000, '4h')
        .argParser(duration),
    )
    .option('--node-name <name>', 'the name of the node (default: the host name)', machineName)
    .option(
      '--node-ip <address>',
      'the address of the node, or one of each IP family with a comma between them (default: the first addresses of this machine)',
      ipAddresses,
    )
    .option('--join <address>', 'a member of the cluster to join; repeatable', repeated(memberAddress), [])
    .addOption(tokenFileOption('agent'))
    .addOption(tokenOption('agent'))
    .addOption(
      new Option('--runtime <kind>', 'the container runtime')
        .choices(['containerd', 'simulated'])
        .default('containerd'),
    )
    .addOption(
      new Option(
        '--container-runtime-endpoint <socket>',
        'use an existing containerd, CRI-O or cri-dockerd, like unix:///run/crio/crio.sock (default: run a containerd)',
      )
        .argParser(runtimeSocket)
        .conflicts(['containerdConfigDir', 'pullProxy']),
    )
    .addOption(
      new Option('--kubelet-port <port>', "the port of the kubelet's API")
        .default(10250)
        .argParser(integerIn(0, 65535)),
    )
    .addOption(
      new Option(
        '--pull-proxy <url>',
        'an HTTP proxy for image pulls (default: the proxy variables of the environment)',
      )
        .env(pullProxyVariable)
        .argParser(proxyUrl),
    )
    .addOption(egressOption("the cluster's setting"))
    .option(
      '--pod-cidr <cidr>',
      "the address range of this node's pods, or one of each IP family (default: assigned by the cluster)",
      nodePodRange,
    )
    .addOption(logLevel())
    .addOption(joinTimeout());
  withEviction(withContainers(withCloud(withNetwork(withRegistration(command)))))
    .addHelpText('after', examples('agent --join 10.0.0.1:6443 --token-file token'))
    .action(async (options: AgentOptions) => {
      const { runAgent } = await import('@trireme/agent/agent');
      await runAgent(options);
    });
}

function runtimeSocket(text: string): string {
  const path = text.replace(/^unix:(\/\/)?/, '');
  if (/^\/.*[^/]$/.test(path)) return path;
  throw new InvalidArgumentError('Give the full path of a Unix socket, like unix:///run/containerd/containerd.sock.');
}
