import type { Command } from 'commander';
import { serverOption, withSettingsOf } from '../config/setting-option.ts';
import { directory, examples, file, integerIn, repeated, serviceRange } from '../options/index.ts';
import { type ApiServerFlags, apiServerCommand, nodesVariable } from './command-options.ts';
import { writeAssets } from './write-assets.ts';

export function registerEnvtest(program: Command): void {
  const envtest = program
    .command('envtest')
    .description("print a directory for KUBEBUILDER_ASSETS, so that controller-runtime's envtest starts Trireme")
    .option('--dir <path>', 'where to write the programs (default: in the cache of this user)', directory)
    .addHelpText(
      'after',
      `${examples('envtest', 'envtest --dir bin/k8s')}

Then: KUBEBUILDER_ASSETS=DIRECTORY go test ./...
${nodesVariable}=2 adds the controllers, the scheduler and two simulated nodes.`,
    )
    .action(async (options: { readonly dir?: string }) => {
      process.stdout.write(`${await writeAssets(options.dir)}\n`);
    });
  withSettingsOf('envtest', envtest.command(apiServerCommand, { hidden: true }))
    .description('serve a cluster in this process, with the flags that envtest gives kube-apiserver')
    .option('--bind-address <host>', 'the address to serve the API at', '127.0.0.1')
    .requiredOption('--secure-port <port>', 'the port to serve the API at', integerIn(1, 65_535))
    .option('--cert-dir <path>', 'the directory of apiserver.crt and apiserver.key', directory)
    .option('--tls-cert-file <file>', 'another serving certificate', file)
    .option('--tls-private-key-file <file>', 'its key', file)
    .option('--client-ca-file <file>', 'the CA of client certificates', file)
    .option('--service-account-signing-key-file <file>', 'the RSA key that signs service account tokens', file)
    .option('--service-account-issuer <url>', 'the issuer of service account tokens')
    .option('--api-audiences <names>', 'the audiences that tokens may have', repeated(String), [])
    .option('--service-cluster-ip-range <cidr>', 'the address range of services', serviceRange)
    .addOption(
      serverOption('runtime-config').argParser((text, before?: string) => (before ? `${before},${text}` : text)),
    )
    .allowUnknownOption()
    .allowExcessArguments()
    .action(async (flags: ApiServerFlags, command: Command) => {
      const { runApiServer } = await import('./run-api-server.ts');
      await runApiServer(flags, command.args);
    });
}
