import { parseImageReference } from '@trireme/base';
import type { Command } from 'commander';
import { examples, file, machineName, repeated, withCluster } from '../options/index.ts';
import type { LoadOptions } from './run-load.ts';

export function registerLoad(program: Command): void {
  withCluster(
    program
      .command('load')
      .description('load images from archives, Docker or Podman on the nodes, without a registry')
      .argument(
        '<images...>',
        'names of images in Docker or Podman, or archives of `docker save` or the OCI layout, optionally compressed',
        repeatedSource,
      )
      .option('--node <name>', 'load only on this node; repeatable (default: all nodes)', repeated(machineName), [])
      .addHelpText(
        'after',
        examples('load shop:1', 'load app.tar', 'load app.tar.gz db.tar --node node-1', 'load app.tar --name shop'),
      ),
    'changes',
  ).action(async (sources: readonly string[], options: LoadOptions) => {
    const { runLoad } = await import('./run-load.ts');
    await runLoad(sources, options);
  });
}

/** A text that looks like the path of an archive is not taken for the name of an image. */
function fileOrImage(text: string): string {
  const isName = parseImageReference(text) && !/\.(tar|tgz|gz|zst)$/.test(text);
  return isName ? text : file(text);
}

const repeatedSource = (text: string, before: readonly string[] = []): readonly string[] =>
  repeated(fileOrImage)(text, before);
