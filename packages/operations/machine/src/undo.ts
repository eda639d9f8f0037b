import { rmSync } from 'node:fs';
import {
  currentRelease,
  defaultConfigFile,
  serviceFiles,
  switchRelease,
  systemctl,
} from '@trireme/adapter-installation';
import { writeFileDurably } from '@trireme/adapter-system';
import { textOf } from './start-service.ts';

/**
 * Notes the machine's settings, units and release. The returned function puts them back: it restarts the services that have changed,
 * and removes those that are new. Data stays.
 */
export function prepareUndo(): () => void {
  const release = currentRelease();
  const services = [serviceFiles('server'), serviceFiles('agent')];
  const files = [defaultConfigFile, ...services.flatMap(({ unit, environment, token }) => [unit, environment, token])];
  const texts = new Map(files.map((file) => [file, textOf(file)]));
  return () => {
    const changed = services.filter(({ unit }) => textOf(unit) !== texts.get(unit));
    for (const { unitName } of changed) systemctl('stop', unitName);
    for (const [file, text] of texts) {
      if (text === undefined) rmSync(file, { force: true });
      else writeFileDurably(file, text, file.endsWith('.service') ? 0o644 : 0o600);
    }
    if (release) switchRelease(release.name);
    systemctl('daemon-reload');
    for (const { unit, unitName, enabled } of changed) {
      if (texts.get(unit) === undefined) rmSync(enabled, { force: true });
      else systemctl('start', unitName);
    }
  };
}
