import type { CreateClusterOptions } from '@trireme/cluster/node';
import type { Time } from '@trireme/ports';

type Behaviour = NonNullable<CreateClusterOptions['images']>[string];

const mebibyte = 2 ** 20;
export const registry = 'registry.example';

const log = (line: string) => ({ do: 'log', line, stream: 'stdout' }) as const;
const wait = (ms: number) => ({ do: 'wait', ms }) as const;
const fields = (level: string, msg: string, more: object = {}) => log(JSON.stringify({ level, msg, ...more }));
const numberOf = (text: string): number => [...text].reduce((sum, each) => (sum * 31 + each.charCodeAt(0)) % 997, 7);

/** Markup and terminal escapes, which the dashboard must show as text. */
export const markup = '<img src=x onerror="document.title=\'attacked\'"><script>alert(1)</script>';
export const escapes = '\u001b]0;title\u0007\u001b[2J\u001b[31mred\u001b[0m \u202eevil';

/** How the containers of the demo behave: what they log and use, and which of them fail. */
export function demoImages(time: Time): Readonly<Record<string, Behaviour>> {
  const usage =
    (cpuCores: number, memoryMi: number): Behaviour['usage'] =>
    ({ podName }) => {
      const [minutes, phase] = [time.now() / 60_000, numberOf(podName)];
      const wave =
        Math.sin(minutes / 9) * 0.25 + Math.sin(minutes / 2.3 + phase) * 0.14 + Math.sin(minutes * 1.7 + phase) * 0.09;
      return {
        cpuCores: cpuCores * (1 + wave),
        memoryBytes: Math.round(memoryMi * mebibyte * (0.94 + (phase % 10) / 80 + wave / 8)),
      };
    };
  const serving =
    (lines: readonly ReturnType<typeof log>[]): Behaviour['program'] =>
    ({ podName }) => [
      fields('info', 'listening', { port: 8080 }),
      ...lines.flatMap((line, at) => [wait(20_000 + ((numberOf(podName) * (at + 3)) % 40) * 1000), line]),
      { do: 'repeat', from: 1 },
    ];
  const orders = serving([
    fields('info', 'order placed', { order: 48213, items: 3, ms: 41 }),
    fields('info', 'cart loaded', { items: 2, ms: 6 }),
    fields('info', 'payment authorized', { order: 48214, ms: 212 }),
    fields('warn', 'slow query', { table: 'orders', ms: 870 }),
    fields('info', 'order placed', { order: 48220, items: 1, ms: 38 }),
  ]);
  const pages = serving(
    ['GET / 200 4ms', 'GET /products/lamp 200 18ms', 'POST /cart 201 25ms', 'GET /favicon.ico 404 1ms'].map(log),
  );
  const images: Record<string, Behaviour> = {
    'storefront:3.1.0': { program: pages, usage: usage(0.18, 140) },
    'storefront:3.2.0': { program: pages, usage: usage(0.16, 150) },
    'checkout:2.4.1': { program: orders, usage: usage(0.22, 310) },
    'checkout:2.5.0': {
      usage: usage(0.35, 120),
      program: [
        fields('info', 'loading price cache', { entries: 184000 }),
        wait(12_000),
        fields('error', 'heap limit is near', { used: '124Mi' }),
        wait(900),
        { do: 'exit', code: 137, reason: 'OOMKilled' },
      ],
    },
    'catalog:1.9.3': { program: pages, usage: usage(0.09, 200) },
    'payments:5.0.2': { program: orders, usage: usage(0.12, 180) },
    'postgres:17.2': { usage: usage(0.31, 900) },
    'redis:7.4': { usage: usage(0.04, 96) },
    'proxy:1.31': { usage: usage(0.02, 30) },
    'prometheus:3.1': { usage: usage(0.26, 1400) },
    'node-exporter:1.8': { usage: usage(0.01, 22) },
    'report:1.2': { program: [log('report written'), wait(40_000), { do: 'exit', code: 0 }] },
    'counter:1': { program: Array.from({ length: 600 }, (_, at) => [log(`line ${at}`), wait(500)]).flat() },
    'mailer:1': { program: [log('fatal: SMTP_HOST is empty'), log('stopping'), { do: 'exit', code: 1 }] },
    'notes:1': { program: [log(markup), log(escapes), log(JSON.stringify({ level: markup, msg: escapes }))] },
  };
  return Object.fromEntries(Object.entries(images).map(([name, behaviour]) => [`${registry}/${name}`, behaviour]));
}
