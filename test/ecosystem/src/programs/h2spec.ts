import assert from 'node:assert/strict';
import { run } from '@trireme/programs';
import { startCluster } from '../cluster.ts';
import { goProgram } from '../sources/go.ts';
import type { Program } from '../trial.ts';
import { untilServed, webServer } from '../web-server.ts';

const version = '2.2.1';
/** The module pins no dependency. */
const edits = ['github.com/fatih/color@v1.19.0', 'github.com/spf13/cobra@v1.10.2', 'golang.org/x/net@v0.65.0'].map(
  (each) => `-require=${each}`,
);

export const h2spec: Program = {
  name: 'h2spec',
  version,
  async run(trial) {
    const program = await goProgram({
      module: `github.com/summerwind/h2spec@v${version}+incompatible`,
      package: './cmd/h2spec',
      edits,
    });
    const cluster = await startCluster(trial);
    const [node = ''] = await cluster.nodeAddresses();
    const api = new URL(await cluster.kubectl('config view --minify -o jsonpath={.clusters[0].cluster.server}'));
    const defaultBackend = { service: { name: 'shop', port: { number: 80 } } };
    const ingress = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name: 'shop' },
      spec: { defaultBackend },
    };
    await cluster.apply(...webServer('shop', 'the shop'), ingress);
    await untilServed('the shop', node, 'http://shop.test/');
    const targets = {
      'the API server': ['-h', api.hostname, '-p', api.port, '-P', '/version', '--tls', '--insecure'],
      'an Ingress with TLS': ['-h', node, '-p', '443', '--tls', '--insecure'],
      'an Ingress without TLS': ['-h', node, '-p', '80'],
    };
    const failures = new Map<string, readonly string[]>();
    for (const [target, args] of Object.entries(targets)) {
      const { stdout, stderr } = await run(program, [...args, '--strict', '--timeout=10'], { timeoutMs: 900_000 });
      const [summary] = /\d+ tests, [1-9].*/.exec(stdout) ?? [];
      assert(summary, stdout + stderr);
      const [, details = ''] = stdout.split('Failures:');
      trial.log(`${target}: ${summary}${details && `\n${details.trim()}`}`);
      failures.set(target, details.match(/(?<=× \d+: ).*/g) ?? []);
    }
    for (const [target, failed] of failures) {
      await trial.check(`${target} passes`, async () =>
        assert.deepEqual(failed, target.endsWith('without TLS') ? [ofHttp1] : []),
      );
    }
  },
};

/** Without TLS, a port takes other first bytes for HTTP/1.1, and answers 400 before it closes. */
const ofHttp1 = 'Sends invalid connection preface';
