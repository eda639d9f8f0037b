import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandOfUnit, serviceFiles } from '@trireme/adapter-installation';
import { pathsIn } from '@trireme/adapter-system';
import { nodeFileName } from '@trireme/agent';

/** The directories of the nodes in `dataDir`, by default that of this machine's agent. */
export function localNodeDirectories(dataDir = agentDataDirectory()): readonly string[] {
  return pathsIn(join(dataDir, 'nodes')).filter((directory) => existsSync(join(directory, nodeFileName)));
}

function agentDataDirectory(): string {
  const { unit } = serviceFiles('agent');
  const words = process.getuid?.() === 0 && existsSync(unit) ? commandOfUnit(readFileSync(unit, 'utf8')) : [];
  const at = words.lastIndexOf('--data-dir');
  return (at < 0 ? undefined : words[at + 1]) ?? '/var/lib/trireme/agent';
}
