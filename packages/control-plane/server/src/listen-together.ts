import { createHttpsServer, type HttpsServerOptions } from '@trireme/adapter-http';
import { isPortFree } from '@trireme/adapter-system';
import { sleep, type Time } from '@trireme/ports';

const retryMs = 50;

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
/** Node.js has SO_REUSEPORT since 22.12, and not on macOS. */
const canSharePorts = process.platform === 'linux' && (major > 22 || (major === 22 && minor >= 12));

/** Listens on the addresses that the members of one machine share. Where they cannot, one has them, and the others wait for its end. */
export async function listenTogether(
  time: Time,
  options: HttpsServerOptions,
  reusePort = canSharePorts,
): Promise<{ close(): Promise<void> }> {
  const listen = () =>
    createHttpsServer({ ...options, listen: options.listen.map((each) => ({ ...each, reusePort })) });
  if (reusePort) return await listen();
  const { host = '', port = 0 } = options.listen[0] ?? {};
  const ending = new AbortController();
  let server = await listen().catch((error: Error) => {
    if ((error.cause as NodeJS.ErrnoException | undefined)?.code !== 'EADDRINUSE') throw error;
    return undefined;
  });
  const waiting = (async () => {
    while (!server && !ending.signal.aborted) {
      await sleep(time, retryMs, ending.signal);
      // Much cheaper than a server with its certificates.
      if (await isPortFree(port, host)) server = await listen().catch(() => undefined);
    }
  })();
  return {
    async close() {
      ending.abort();
      await waiting;
      await server?.close();
    },
  };
}
