import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSystemWorld, metricsSocket, readMetrics } from '@trireme/adapter-system';
import { type HttpRouting, nodePortOf } from '@trireme/http-routing';
import { bundledProgram, freePorts, start } from '@trireme/programs';
import { expect, it, onTestFinished } from 'vitest';
import { connectDataPath } from './connect-data-path.ts';

it('keeps its routing without a proxy, ends for another revision, and gets the routing again after its restart', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'http-proxy-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const socket = join(directory, 'control.sock');
  const [nodePort = 0] = await freePorts(1);
  const port = nodePort - nodePortOf(0);
  const startProcess = (revision: string) => {
    const flags = ['--directory', directory, '--node-ip', '127.0.0.1', '--socket', socket, '--revision', revision];
    const running = start(process.execPath, [bundledProgram(), 'http-proxy', ...flags]);
    onTestFinished(async () => void (await running.stop('SIGKILL')));
    return running;
  };
  const connect = (revision: string, logsRequests = false) => {
    const dataPath = connectDataPath(createSystemWorld().time, { socket, revision, logsRequests });
    onTestFinished(() => dataPath.stop());
    return dataPath;
  };
  // Larger than one read from the socket.
  const hosts = Array.from(
    { length: 5000 },
    (_, index) => ({ host: { type: 'exact', name: `${index}.example` }, rules: [] }) as const,
  );
  const routing: HttpRouting = { listeners: [{ port, hosts }] };
  const page = async (headers = {}): Promise<string> =>
    (await fetch(`http://127.0.0.1:${nodePort}/`, { headers })).text();

  const old = startProcess('1');
  const first = connect('1');
  expect(await first.route(routing)).toEqual([{ port }]);
  expect(statSync(socket).mode & 0o077).toBe(0);
  await first.stop();
  expect(await page()).toContain('no rule');

  expect(await readMetrics(metricsSocket(directory, 'http'))).toContain('status="4xx"} 1');

  const second = connect('2', true);
  const routed = second.route(routing);
  expect(await old.done).toMatchObject({ code: 0, stdout: '', stderr: expect.stringContaining('another revision') });
  const next = startProcess('2');
  expect(await routed).toEqual([{ port }]);
  await expect.poll(page).toContain('no rule');

  // A thread of the process checks the password, which is "secret". Then the backend turns out to have no endpoint.
  const users = [{ name: 'alice', hash: '$2y$05$UCq.RgAkjSg4Uynu0pL90.9kMYqPZsG1ekMfa4lXLeFhS2EyxrA0q' }];
  const destinations = [{ weight: 1, backend: { namespace: 'default', service: 'web', port: 80 } }];
  const rules = [{ source: 'test', match: {}, destinations, access: { basicAuth: { realm: '', users } } }];
  await second.route({ listeners: [{ port, hosts: [{ host: { type: 'any' }, rules }] }] });
  expect(await page({ authorization: `Basic ${btoa('alice:wrong')}` })).toContain('password are required');
  expect(await page({ authorization: `Basic ${btoa('alice:secret')}` })).toContain('no endpoint');
  expect((await next.stop('SIGTERM')).stdout).toContain('"status":404');
});
