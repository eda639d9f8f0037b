import { type Command, Option } from 'commander';
import { examples } from '../options/index.ts';

export function registerTypes(program: Command): void {
  program
    .command('types')
    .description('print TypeScript types and resource references for CustomResourceDefinitions')
    .argument('<path...>', 'a manifest, a directory of them, a URL, or - for standard input')
    .option('-R, --recursive', 'also read the directories within a directory of manifests')
    .addOption(
      new Option('--library <name>', 'the package that the code imports')
        .choices(['trireme', '@trireme/cluster'])
        .default('trireme'),
    )
    .addHelpText('after', examples('types config/crd/bases > src/resources.ts'))
    .action(async (paths: readonly string[], flags: { readonly recursive?: boolean; readonly library: string }) => {
      const { readManifestFiles } = await import('../options/manifest-files.ts');
      const { generateTypes } = await import('@trireme/cluster/node');
      const manifests = await readManifestFiles(paths, { recursive: flags.recursive ?? false });
      process.stdout.write(generateTypes(manifests, flags.library));
    });
}
