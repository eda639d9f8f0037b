import { join } from 'node:path';
import { createLego } from '@trireme/adapter-lego';
import type { AcmeClient, Logger } from '@trireme/ports';
import { defaults, keyOf, type SectionOptions, sectionOptions } from '@trireme/settings';
import { readCredentials } from '../backup/repository.ts';

type AcmeOptions = SectionOptions<'acme'> & { readonly dataDir: string };

/**
 * Reads the file, so that a mistake ends the command. A flag without effect is only a warning: another server may have removed the
 * setting that it needs, and this one must still start.
 */
export function checkAcmeOptions(logger: Logger, options: AcmeOptions): void {
  const { acmeEmail, acmeDnsProvider, acmeDnsResolvers, acmeCredentialsFile } = options;
  const [given] = Object.keys(sectionOptions('acme', options));
  if (given && !acmeEmail) logger.log('warn', `--${keyOf(given)} has no effect without --acme-email`);
  if ((acmeDnsResolvers || acmeCredentialsFile) && !acmeDnsProvider)
    logger.log('warn', 'hosts are proved by HTTP-01, because --acme-dns-provider is not set');
  if (acmeCredentialsFile) readCredentials(acmeCredentialsFile);
}

export function acmeClientOf(options: AcmeOptions): AcmeClient | 'off' {
  const { acmeEmail, acmeCredentialsFile: file } = options;
  if (!acmeEmail) return 'off';
  return createLego({
    email: acmeEmail,
    directory: options.acmeDirectory ?? defaults.acmeDirectory,
    caFile: options.acmeCaFile,
    dnsProvider: options.acmeDnsProvider,
    dnsResolvers: options.acmeDnsResolvers?.split(','),
    workDirectory: join(options.dataDir, 'run', 'acme'),
    variables: () => (file ? readCredentials(file) : {}),
  });
}
