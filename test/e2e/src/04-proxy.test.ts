import { eventually, type Running, waitLimit } from '@trireme/programs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { applyHello, mustKubectl, startKubectl } from './run.ts';

/**
 * A page with a link, a script that returns its input, and a script that never ends. The first script reads all input
 * before it answers, because kubectl's proxy stops sending the body when the answer begins.
 */
const site = `mkdir -p /www/cgi-bin
echo '<a href="/next">next</a>' > /www/index.html
printf '#!/bin/sh\\nhead -c $CONTENT_LENGTH > /tmp/sent\\nprintf "Content-Type: text/plain\\\\r\\\\n\\\\r\\\\n$REQUEST_METHOD $QUERY_STRING "; cat /tmp/sent\\n' > /www/cgi-bin/echo
printf '#!/bin/sh\\nprintf "Content-Type: text/plain\\\\r\\\\n\\\\r\\\\n"; while echo tick; do sleep 0.1; done\\n' > /www/cgi-bin/endless
chmod +x /www/cgi-bin/*
exec httpd -f -p 8080 -h /www`;

describe.skipIf(process.env.E2E_SKIP)('kubectl proxy', () => {
  let proxy: Running;
  let base: string;
  const ask = (path: string, init: RequestInit = {}): Promise<Response> =>
    fetch(`${base}${path}`, { signal: AbortSignal.timeout(20_000), redirect: 'manual', ...init });

  beforeAll(async () => {
    await applyHello();
    await mustKubectl(['run', 'site', '--image=busybox:1.36', '--port=8080', '--', 'sh', '-c', site]);
    await mustKubectl(['wait', 'pod/site', '--for=condition=Ready', waitLimit]);
    proxy = startKubectl(['proxy', '--port=0']);
    const [, address] = await proxy.printed(/Starting to serve on (\S+)/);
    base = `http://${address}/api/v1/namespaces/default`;
    await eventually('the web server of the pod', async () => ((await ask('/pods/site/proxy/')).ok ? true : undefined));
  });
  afterAll(() => proxy?.stop('SIGINT'));

  it('reaches a pod, whose links lead through the proxy', async () => {
    const redirect = await ask('/pods/site:8080/proxy');
    expect(redirect.status).toBe(301);
    expect(redirect.headers.get('location')).toBe('/api/v1/namespaces/default/pods/site:8080/proxy/');
    const page = await ask('/pods/site:8080/proxy/');
    expect(await page.text()).toBe('<a href="/api/v1/namespaces/default/pods/site:8080/proxy/next">next</a>\n');
  });

  it('reaches the pods behind a service', async () => {
    const seen = new Set<string>();
    await eventually('an answer of each pod', async () => {
      seen.add(await (await ask('/services/hello:http/proxy/')).text());
      return seen.size === 3 ? true : undefined;
    });
    expect([...seen].every((text) => text.startsWith('Hello from hello-'))).toBe(true);
  });

  it('forwards request bodies', async () => {
    const body = 'a line\n'.repeat(20_000);
    const answer = await ask('/pods/site:8080/proxy/cgi-bin/echo?a=1', { method: 'POST', body });
    expect(await answer.text()).toBe(`POST a=1 ${body}`);
  });

  it('says why a port cannot be reached', async () => {
    const answer = await ask('/pods/site:81/proxy/');
    expect(await answer.json()).toMatchObject({
      code: 503,
      message: expect.stringMatching(
        /^error trying to reach service: dial tcp [\d.]+:81: connect: connection refused$/,
      ),
    });
  });

  it('ends the request in the pod when the client disconnects', async () => {
    const running = async (): Promise<boolean> => (await mustKubectl(['exec', 'site', '--', 'ps'])).includes('endless');
    const gone = new AbortController();
    const answer = await ask('/pods/site:8080/proxy/cgi-bin/endless', { signal: gone.signal });
    await answer.body?.getReader().read();
    expect(await running()).toBe(true);
    gone.abort();
    await eventually('the end of the script', async () => ((await running()) ? undefined : true));
  });

  it('reaches the kubelet of a node', async () => {
    const [node] = (await mustKubectl(['get', 'nodes', '-o', 'name'])).split('\n');
    expect(await mustKubectl(['get', '--raw', `/api/v1/${node?.replace('node/', 'nodes/')}/proxy/healthz`])).toBe('ok');
  });
});
