import type { ProcessInfo } from '@trireme/adapter-node-os';
import type { NodePaths } from './node-paths.ts';

/**
 * The containerd processes of a node. The path of the configuration file tells them from those of other nodes and the host.
 */
export function containerdOf(all: readonly ProcessInfo[], paths: NodePaths): readonly ProcessInfo[] {
  return all.filter(
    ({ argv }) => programOf(argv) === 'containerd' && follows(argv, '--config', paths.containerdConfig),
  );
}

/** The shims of a node's containers. They continue without containerd, so containers survive its restart. */
export function shimsOf(all: readonly ProcessInfo[], paths: NodePaths): readonly ProcessInfo[] {
  return all.filter(({ argv }) => isShim(argv) && follows(argv, '-address', paths.socket));
}

/** A containerd or a shim, of any node. */
export function isRuntimeProcess({ argv }: ProcessInfo): boolean {
  return programOf(argv) === 'containerd' || isShim(argv);
}

function isShim(argv: readonly string[]): boolean {
  return programOf(argv).startsWith('containerd-shim-');
}

function programOf([program = '']: readonly string[]): string {
  return program.slice(program.lastIndexOf('/') + 1);
}

function follows(argv: readonly string[], flag: string, value: string): boolean {
  const at = argv.indexOf(flag);
  return at >= 0 && argv[at + 1] === value;
}
