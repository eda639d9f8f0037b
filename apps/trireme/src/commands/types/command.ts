import { type Command, Option } from 'commander';
import { examples } from '../options/index.ts';

interface TypesFlags {
  readonly recursive?: boolean;
  readonly library: string;
}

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
    .action(async (paths: readonly string[], { recursive = false, library }: TypesFlags) => {
      const { readManifestFiles } = await import('../options/manifest-files.ts');
      const { generateTypes } = await import('../on-simulated-cluster.ts');
      const manifests = await readManifestFiles(paths, { recursive });
      process.stdout.write(generateTypes(manifests, library));
    });
}
