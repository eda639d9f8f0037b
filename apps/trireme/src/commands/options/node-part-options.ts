import { type Command, Option } from 'commander';
import { directory } from './paths.ts';

const onOrOff = (flag: string, description: string): Option =>
  new Option(`${flag} <state>`, `${description} (default: on)`).choices(['on', 'off']);

/** The parts of a node's network that other programs can replace. */
export function withNetworkParts(command: Command): Command {
  return command
    .addOption(
      onOrOff('--pod-network', 'the built-in network of pods; off: you install a plugin such as flannel or Cilium'),
    )
    .addOption(onOrOff('--service-proxy', 'the built-in rules for Services; off: kube-proxy or your plugin makes them'))
    .addOption(onOrOff('--network-policies', 'enforce NetworkPolicies; off: only your plugin does, if it can'));
}

export function containerdConfigDirOption(): Option {
  return new Option(
    '--containerd-config-dir <path>',
    "a directory with *.toml files to add to containerd's configuration (default: none; for agent /etc/trireme/containerd.d, if it exists)",
  ).argParser(directory);
}
