import { readFileSync } from 'node:fs';
import { readUserConfiguration } from '@trireme/adapter-terminal';
import { type EncryptionConfiguration, readEncryptionConfiguration } from '@trireme/apiserver';
import { messageOf } from '@trireme/base';
import { type CancelSignal, type Logger, sleep, type Time } from '@trireme/ports';

/** As upstream. */
const everyMs = 60_000;

/** Reads an EncryptionConfiguration. Throws upstream's errors. */
export function readEncryptionFile(file: string): EncryptionConfiguration {
  return readUserConfiguration(file, 'invalid-encryption-configuration', ({ value }) =>
    readEncryptionConfiguration(value, file),
  );
}

/** Passes each changed configuration to `changed`. An invalid one is logged, and the former stays in use. */
export async function followEncryptionFile(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  file: string,
  changed: (configuration: EncryptionConfiguration) => void,
  signal: CancelSignal,
): Promise<void> {
  let last = textOf(file);
  while (!signal.aborted) {
    await sleep(time, everyMs, signal);
    const text = textOf(file);
    if (signal.aborted || text === last) continue;
    try {
      changed(readEncryptionFile(file));
      last = text;
      logger.log('info', 'loaded the encryption configuration', { file });
    } catch (error) {
      logger.log('error', 'error processing encryption config file', { file, error: messageOf(error) });
    }
  }
}

function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return undefined;
  }
}
