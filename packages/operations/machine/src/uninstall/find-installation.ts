import { basename, join } from 'node:path';
import { type NodePaths, nodePaths, readNodeRecord } from '@trireme/adapter-containerd';
import { defaultConfigFile, readConfig, type ServicePart, withChanges } from '@trireme/adapter-installation';
import { pathsIn } from '@trireme/adapter-system';
import { clusterCidrOf, readNodeIdentity } from '@trireme/agent';
import { findEarlierStart, partIn } from '../machine-parts.ts';
import { placeDataDirectory } from '../plan-setup.ts';
import type { FlagReader, PartOptions } from '../setup-request.ts';

/** A node that has joined from this machine. */
export interface InstalledNode {
  readonly paths: NodePaths;
  /** The ranges of all pods of its cluster. */
  readonly podCidr: string;
  /** It has run containers, and so has changed the machine's network. */
  readonly isReal: boolean;
}

export interface Installation extends PartOptions {
  readonly nodes: readonly InstalledNode[];
}

/** Other keys may name files that are gone, which must not prevent the removal. */
const usedKeys = ['data-dir', 'log-dir', 'listen', 'advertise-address'];

/** Finds the data of both parts by the configuration file, or by the flags of a unit or a process. `dataDir`: as for `setup`. */
export function findInstallation(flags: FlagReader, dataDir: string | undefined): Installation {
  const config = readConfig(defaultConfigFile);
  const given = placeDataDirectory(dataDir ? [{ section: 'shared', key: 'data-dir', value: dataDir }] : [], partIn);
  const optionsOf = <Part extends ServicePart>(part: Part): PartOptions[Part] => {
    const read = (adopted: typeof given) => {
      const entries = withChanges(config.entries, [...adopted, ...given]).filter(({ key }) => usedKeys.includes(key));
      return flags.optionsOf(part, { ...config, entries });
    };
    const earlier = findEarlierStart(part, read([]).dataDir);
    return read(earlier ? flags.entriesOf(part, usedFlags(earlier.flags), earlier.directory) : []);
  };
  const agent = optionsOf('agent');
  const nodes = pathsIn(join(agent.dataDir, 'nodes')).flatMap((directory) => {
    const identity = readNodeIdentity(directory);
    if (!identity) return [];
    const paths = nodePaths({ cluster: identity.clusterName, node: basename(directory), home: agent.dataDir });
    return [{ paths, podCidr: clusterCidrOf(identity), isReal: readNodeRecord(paths).paths !== undefined }];
  });
  return { server: optionsOf('server'), agent, nodes };
}

function usedFlags(flags: readonly string[]): readonly string[] {
  return flags.flatMap((flag, index) => {
    if (![...usedKeys, 'config'].includes(/^--([^=]+)/.exec(flag)?.[1] ?? '')) return [];
    return flag.includes('=') ? [flag] : flags.slice(index, index + 2);
  });
}
