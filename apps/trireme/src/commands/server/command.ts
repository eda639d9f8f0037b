import { defaultManifestsDirectory } from '@trireme/adapter-installation';
import { defaultMemberDirectory } from '@trireme/membership/node';
import type { ServerOptions } from '@trireme/server';
import { type Command, Option } from 'commander';
import { withConfig } from '../config/apply-config.ts';
import { cloudProviderOption } from '../options/cloud-provider.ts';
import { egressOption } from '../options/egress.ts';
import {
  clusterName,
  clusterPodRange,
  directory,
  domain,
  enablePriorityAndFairness,
  examples,
  historyMaxAge,
  historyMaxSize,
  historyRetention,
  hostName,
  joinTimeout,
  listenAddress,
  logLevel,
  maxMutatingRequestsInflight,
  maxRequestsInflight,
  memberAddress,
  nonEmpty,
  repeated,
  runtimeConfig,
  serviceRange,
  virtualAddress,
  withControlPlane,
} from '../options/index.ts';
import { tokenFileOption, tokenOption } from '../options/token.ts';
import { changeSettingOption } from './change-setting.ts';
import { withEtcd } from './etcd-options.ts';

export function registerServer(program: Command): void {
  withControlPlane(
    withEtcd(withConfig(program.command('server')))
      .description('run a control-plane member: store, apiserver, scheduler, controllers')
      .option('--data-dir <path>', 'the directory for all data of the member', directory, defaultMemberDirectory)
      .option('--name <name>', 'the name of this member (default: the host name)', nonEmpty)
      .addOption(
        new Option('--cluster-name <name>', 'the name, for a new cluster').default('trireme').argParser(clusterName),
      )
      .option(
        '--listen <host:port>',
        'an address to serve the API at; repeatable (default: 0.0.0.0:6443)',
        repeated(listenAddress),
        [],
      )
      .option(
        '--shared-listen <host:port>',
        'an address to serve the API at together with other members on this machine; repeatable',
        repeated(listenAddress),
        [],
      )
      .option(
        '--peer-listen <host:port>',
        'the address for connections of other members',
        listenAddress,
        '0.0.0.0:6380',
      )
      .option(
        '--etcd-listen <host:port>',
        "an address to serve etcd's v3 API at, for administrators (default: not served)",
        listenAddress,
      )
      .option(
        '--advertise-address <host>',
        'the address at which other machines reach this member (default: the address of --listen, or the first of this machine)',
        hostName,
      )
      .option(
        '--tls-san <host>',
        'another name or address of this member for its certificate; repeatable',
        repeated(hostName),
        [],
      )
      .option(
        '--virtual-address <address|off>',
        'an unused address in the network of the servers, for all of them: a healthy one has it (default: as in the cluster)',
        virtualAddress,
      )
      .option(
        '--join <address>',
        'a member of the cluster to join; repeatable (default: create a new cluster)',
        repeated(memberAddress),
        [],
      )
      .addOption(tokenFileOption('server'))
      .addOption(tokenOption('server'))
      .option(
        '--pod-cidr <cidr>',
        'the address range of all pods, or one of each IP family, for a new cluster',
        clusterPodRange,
        '10.244.0.0/16',
      )
      .option(
        '--service-cidr <cidr>',
        'the address range of services, or one of each IP family, for a new cluster',
        serviceRange,
        '10.96.0.0/16',
      )
      .option('--cluster-domain <domain>', 'the DNS domain, for a new cluster', domain, 'cluster.local')
      .addOption(egressOption('on, for a new cluster'))
      .addOption(historyMaxAge())
      .addOption(historyMaxSize())
      .addOption(historyRetention("the backups of this member's store"))
      .addOption(cloudProviderOption())
      .addOption(runtimeConfig())
      .addOption(maxRequestsInflight())
      .addOption(maxMutatingRequestsInflight())
      .addOption(enablePriorityAndFairness())
      .addOption(changeSettingOption())
      .option(
        '--manifests-dir <path>',
        `a directory whose manifests are applied at the start and on change (default: ${defaultManifestsDirectory}; none with --no-config)`,
        directory,
      )
      .addOption(logLevel())
      .addOption(joinTimeout())
      .addHelpText(
        'after',
        `${examples('server', 'server --join 10.0.0.1:6443 --token-file token', 'server --history-retention 24h')}

The first line creates a cluster. ./trireme token then prints the command for every other machine.`,
      ),
  ).action(async (options: ServerOptions & { readonly config?: string | false }, command: Command) => {
    const defaulted = Object.keys(options).filter((name) => command.getOptionValueSource(name) === 'default');
    const { manifestsDir = options.config === false ? undefined : defaultManifestsDirectory } = options;
    const { runServer } = await import('@trireme/server/server');
    await runServer({ ...options, defaulted, manifestsDir });
  });
}
