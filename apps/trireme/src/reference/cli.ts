import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createProgram } from '../program.ts';
import { commandReference } from './command-reference.ts';
import { settingsReference } from './settings-reference.ts';

const directory = join(import.meta.dirname, '../../../../docs/reference');
writeFileSync(join(directory, 'commands.md'), commandReference(createProgram()));
writeFileSync(join(directory, 'settings.md'), settingsReference());
