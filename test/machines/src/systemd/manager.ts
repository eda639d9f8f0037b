import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { createService, haltFile, journalDirectory, type Service } from './service.ts';
import { parseUnit, startOrder, type Unit, unitDirectory } from './unit.ts';

// A stand-in for systemd inside a test machine. It starts the enabled units, and then answers `systemctl`. It knows only units whose
// names start with "trireme" or "test", and the stand-in for k3s, because the machine's /etc also shows those of the real machine.

export interface Answer {
  readonly code: number;
  readonly output: string;
}

const wants = `${unitDirectory}/multi-user.target.wants`;
const services = new Map<string, Service>();
let units = readUnits();
let isStopping = false;

function readUnits(): ReadonlyMap<string, Unit> {
  const textOf = (name: string): string =>
    [name, ...globSync(`${name}.d/*.conf`, { cwd: unitDirectory })]
      .map((file) => readFileSync(`${unitDirectory}/${file}`, 'utf8'))
      .join('\n');
  const names = readdirSync(unitDirectory)
    .filter((name) => /^(trireme|test|k3s).*\.service$/.test(name))
    .filter((name) => !name.startsWith('k3s') || textOf(name).includes('Description=Stand-in'));
  return new Map(names.map((name) => [name, parseUnit(textOf(name))]));
}

function unitNamed(name: string): Unit {
  // systemd loads a new unit when it is first named, and a changed one only at `daemon-reload`.
  const unit = units.get(name) ?? readUnits().get(name);
  if (!unit) throw new Error(`Unit ${name} not found.`);
  return unit;
}

function serviceNamed(name: string): Service {
  const service = services.get(name) ?? createService(name, () => unitNamed(name));
  services.set(name, service);
  return service;
}

async function stop(names: readonly string[]): Promise<void> {
  for (const name of startOrder(names, units).toReversed()) await serviceNamed(name).stop();
}

function start(names: readonly string[]): void {
  for (const name of startOrder(names, units))
    if (!unitNamed(name).barredBy.some(existsSync)) serviceNamed(name).start();
}

async function answer(args: readonly string[]): Promise<Answer> {
  if (args[0] === '--no-block') {
    setTimeout(answer, 200, args.slice(1));
    return { code: 0, output: '' };
  }
  const [verb, ...given] = args.filter((word) => !word.startsWith('-'));
  const names = given.map((name) => (name.includes('.') ? name : `${name}.service`));
  const [first = ''] = names;
  const properties = services.get(first)?.properties() ?? { MainPID: 0, NRestarts: 0, ActiveState: 'inactive' };
  const now = args.includes('--now') ? names : [];
  switch (verb) {
    case 'is-system-running':
      return isStopping ? { code: 1, output: 'stopping' } : { code: 0, output: 'running' };
    case 'is-active':
      return { code: properties.ActiveState === 'active' ? 0 : 3, output: String(properties.ActiveState) };
    case 'is-enabled':
      return existsSync(`${wants}/${first}`) ? { code: 0, output: 'enabled' } : { code: 1, output: 'disabled' };
    case 'show':
      return {
        code: 0,
        output: Object.entries(properties)
          .map((pair) => pair.join('='))
          .join('\n'),
      };
    case 'daemon-reload':
      units = readUnits();
      break;
    case 'reset-failed':
      break;
    case 'start':
    case 'stop':
    case 'restart':
      if (verb !== 'start') await stop(names);
      if (verb !== 'stop') start(names);
      break;
    case 'enable':
    case 'disable':
      for (const name of names) rmSync(`${wants}/${name}`, { force: true });
      if (verb === 'enable') for (const name of names) symlinkSync(`${unitDirectory}/${name}`, `${wants}/${name}`);
      await (verb === 'enable' ? start(now) : stop(now));
      break;
    case 'reboot':
    case 'poweroff':
      isStopping = true;
      await stop([...services.keys()]);
      writeFileSync(haltFile, verb);
      break;
    default:
      throw new Error(`The stand-in for systemd does not know: ${args.join(' ')}`);
  }
  return { code: 0, output: '' };
}

for (const directory of ['/run/systemd/system', journalDirectory, wants]) mkdirSync(directory, { recursive: true });
createServer({ allowHalfOpen: true }, (socket) => {
  let request = '';
  socket.on('error', () => undefined);
  socket.on('data', (chunk) => {
    request += chunk;
  });
  socket.on('end', async () => {
    const result = await answer(JSON.parse(request)).catch((error: Error) => ({ code: 5, output: error.message }));
    socket.end(JSON.stringify(result));
  });
}).listen('/run/systemd/stand-in', () => {
  start([...units.keys()].filter((name) => existsSync(`${wants}/${name}`)));
  console.log('up');
});
