import { serveHelp } from '@trireme/etcd-server';
import type { Command } from 'commander';

/** The flag table parses everything after `serve`, not commander, because the flags and their syntax are etcd's. */
export function registerServe(store: Command): void {
  store
    .command('serve')
    .description("run a member of a store that serves etcd's v3 API, with etcd's flags and environment variables")
    .argument('[flags...]')
    .helpOption(false)
    .configureHelp({ formatHelp: serveHelp })
    .allowUnknownOption()
    .passThroughOptions()
    .action(async (flags: readonly string[]) => {
      const { serve } = await import('@trireme/etcd-server/serve');
      await serve(flags, process.env, async (...given) =>
        (await import('../recover/run-recover.ts')).forceNewCluster(...given),
      );
    });
}
