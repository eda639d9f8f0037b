import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { environmentOf, type Unit } from './unit.ts';

export const journalDirectory = '/var/log/journal';
/** Has `reboot` or `poweroff` once all services have stopped for that. */
export const haltFile = '/run/systemd/halted';

export interface Service {
  start(): void;
  stop(): Promise<void>;
  /** As `systemctl show` names them. */
  properties(): Readonly<Record<'MainPID' | 'NRestarts' | 'ActiveState', string | number>>;
}

/** Services get none of the caller's variables, except those that keep a test inside its machines, fake a clock or save time. */
const inherited = Object.fromEntries(
  Object.entries(process.env).filter(([name]) =>
    /^(PATH|TRIREME_EGRESS|TRIREME_HOME|NODE_COMPILE_CACHE|LD_PRELOAD|NO_FAKE_STAT|FAKETIME.*)$/.test(name),
  ),
);

/** Supervises one service. `unit` returns its settings as of the last `daemon-reload`. */
export function createService(name: string, unit: () => Unit): Service {
  const journal = `${journalDirectory}/${name}`;
  const note = (text: string): void => {
    for (const file of [journal, `${journalDirectory}/init.scope`]) appendFileSync(file, `${text}\n`);
  };
  let main: ChildProcess | undefined;
  let timer: NodeJS.Timeout | undefined;
  let restarts = 0;
  let isWanted = false;
  let settings = unit();
  const launch = (): void => {
    const id = randomUUID().replaceAll('-', '');
    const log = openSync(journal, 'a');
    // Without CAP_SYS_RESOURCE the score stays as it is, as under systemd in a container.
    const script = '{ echo "$0" > /proc/self/oom_score_adj; } 2> /dev/null; exec "$@"';
    const env = { ...inherited, INVOCATION_ID: id, ...environmentOf(settings) };
    note(`Started ${name}.`);
    main = spawn('sh', ['-c', script, settings.oomScoreAdjust, ...settings.command], {
      cwd: '/',
      env,
      detached: true,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    main.once('exit', (code, signal) => {
      main = undefined;
      if (settings.killMode !== 'process') killAll(id);
      if (!isWanted) return note(`Stopped ${name}.`);
      note(`${name}: Main process exited, status=${code ?? signal}`);
      isWanted = settings.restart === 'always' || (settings.restart === 'on-failure' && code !== 0);
      if (isWanted) timer = setTimeout(restart, settings.restartMs);
    });
  };
  const restart = (): void => {
    restarts++;
    launch();
  };
  return {
    start() {
      if (main) return;
      clearTimeout(timer);
      [isWanted, restarts, settings] = [true, 0, unit()];
      launch();
    },
    async stop() {
      isWanted = false;
      clearTimeout(timer);
      if (!main) return;
      const limit = setTimeout(() => main?.kill('SIGKILL'), settings.stopMs);
      main.kill('SIGTERM');
      await once(main, 'exit');
      clearTimeout(limit);
    },
    properties: () => ({
      MainPID: main?.pid ?? 0,
      NRestarts: restarts,
      ActiveState: main ? 'active' : isWanted ? 'activating' : 'inactive',
    }),
  };
}

/** The variable that all processes of one start inherit stands in for the unit's control group. */
function killAll(id: string): void {
  for (const pid of readdirSync('/proc').filter((entry) => /^\d+$/.test(entry))) {
    try {
      if (readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`INVOCATION_ID=${id}`))
        process.kill(Number(pid), 'SIGKILL');
    } catch {
      // It has ended.
    }
  }
}
