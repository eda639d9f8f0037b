import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { outputOf } from '@trireme/ecosystem';
import { run } from '@trireme/programs';
import { measure, measureHeading } from './measure.ts';
import { engines, openRig, type Rig } from './rig.ts';
import { furtherStages, tutorialStage } from './stages.ts';

const options = { tutorial: { type: 'boolean' }, measure: { type: 'boolean' } } as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const drivers = values.measure ? (['direct', ...engines] as const) : engines;
const chosen = drivers.filter((driver) => positionals.length === 0 || positionals.includes(driver));
if (process.getuid?.() !== 0 || chosen.length < positionals.length) {
  console.error('Run as root: npm run engines -- [docker] [podman] [--tutorial] [--measure [direct]]');
  process.exit(2);
}

async function check(rig: Rig): Promise<void> {
  for (const [title, stage] of Object.entries({ ...tutorialStage, ...(!values.tutorial && furtherStages) })) {
    const startedMs = performance.now();
    try {
      const skipped = await stage(rig);
      const seconds = Math.round((performance.now() - startedMs) / 1000);
      console.log(`${skipped ? 'skipped' : 'ok'}  ${rig.engine}: ${title} (${skipped ?? `${seconds} s`})`);
    } catch (error) {
      const { stdout } = await rig.laptop.run('tail -n 20 .trireme/*/logs/*.log /shared/*.log *.log');
      console.log(`${stdout}\nFAILED  ${rig.engine}: ${title}`, error);
      process.exitCode = 1;
      return;
    }
  }
}

const interrupted = new Promise<'interrupted'>((resolve) => {
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => resolve('interrupted'));
});
const directory = mkdtempSync('/var/tmp/trireme-engines-');
try {
  const packed = process.env.TRIREME_ONE_FILE ?? directory;
  const packer = join(import.meta.dirname, '../../../tools/pack/one-file/cli.ts');
  if (packed === directory) await outputOf(process.execPath, [packer, directory]);
  const tilt = (await run('sh', ['-c', 'command -v tilt'])).stdout.trim();
  if (values.measure) console.log(measureHeading);
  for (const driver of chosen) {
    const engine = driver === 'direct' ? 'docker' : driver;
    const scratch = mkdtempSync(join(directory, `trireme-${engine}-`));
    const rig = await openRig(engine, scratch, join(packed, `trireme-linux-${process.arch}`));
    const work = async (): Promise<void> => {
      if (tilt) copyFileSync(tilt, join(scratch, 'shared/tilt'));
      if (!values.measure) return await check(rig);
      console.log(await measure(rig, driver));
    };
    if (await Promise.race([work(), interrupted]).finally(rig.close)) throw new Error('interrupted');
    rmSync(scratch, { recursive: true });
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
