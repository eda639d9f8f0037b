import { readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { hourMs } from '@trireme/base';
import { cached, outputOf } from '@trireme/ecosystem';

export const kernelPackage = 'linux-source-6.12';
export const kernelSources = `/usr/src/${kernelPackage}.tar.xz`;

/**
 * Builds User-Mode Linux from Debian's sources. The result has the program `linux`.
 * The kernel of Debian's package user-mode-linux has no nftables for IPv4, so no node can run on it.
 */
export function buildKernel(): Promise<string> {
  const config = join(import.meta.dirname, '../kernel.config');
  const options = optionsIn(config);
  return cached('the kernel of the guests', [options, statSync(kernelSources).size], async (directory) => {
    const sources = join(directory, kernelPackage);
    const make = (...args: readonly string[]) =>
      outputOf('make', ['-s', '-C', sources, 'ARCH=um', ...args], { timeoutMs: 2 * hourMs });
    await outputOf('tar', ['-xf', kernelSources, '-C', directory]);
    await make(`KCONFIG_ALLCONFIG=${config}`, 'allnoconfig');
    const accepted = optionsIn(join(sources, '.config'));
    const dropped = options.filter((option) => !accepted.includes(option));
    if (dropped.length > 0) throw new Error(`configure the kernel: add to ${config} what ${dropped.join(', ')} needs`);
    await make(`-j${availableParallelism()}`, 'linux');
    renameSync(join(sources, 'vmlinux'), join(directory, 'linux'));
    rmSync(sources, { recursive: true });
  });
}

function optionsIn(file: string): readonly string[] {
  return readFileSync(file, 'utf8').match(/^CONFIG_.*/gm) ?? [];
}
