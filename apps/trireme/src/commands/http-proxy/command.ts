import { answerQuestions } from '@trireme/adapter-system';
import { checkPasswordsCommand, type HttpProxyOptions } from '@trireme/agent';
import type { Command } from 'commander';
import { withSettingsOf } from '../config/setting-option.ts';

/** Internal: `proxy` keeps this process running while the cluster has an Ingress or a Gateway. */
export function registerHttpProxy(program: Command): void {
  withSettingsOf('http-proxy', program.command('http-proxy', { hidden: true }))
    .description('answer the HTTP requests to Ingresses and Gateways on a node')
    .requiredOption('--directory <path>', "the node's directory")
    .requiredOption('--node-ip <address>', 'the address to listen on')
    .requiredOption('--socket <path>', 'the Unix socket for the connection of the proxy')
    .requiredOption('--revision <text>', 'end when a proxy with another revision connects')
    .action(async (options: HttpProxyOptions) => {
      const { runHttpProxy } = await import('@trireme/agent/http-proxy');
      await runHttpProxy(options);
    });
  program
    .command(checkPasswordsCommand, { hidden: true })
    .description('check passwords for another thread of this process')
    .action(async () => {
      const { matchesPassword } = await import('@trireme/adapter-http-proxy/passwords');
      answerQuestions(matchesPassword);
    });
}
