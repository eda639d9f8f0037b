import type { HttpTransport, Time } from '@trireme/ports';

const transport: HttpTransport = {
  async request({ method, path, headers, body }) {
    const response = await fetch(`./k8s${path}`, {
      method,
      headers: headers as Record<string, string>,
      body: (body as BodyInit | undefined) ?? null,
    });
    return {
      status: response.status,
      headers: Object.fromEntries(response.headers),
      body: new Uint8Array(await response.arrayBuffer()),
    };
  },
};

const time: Time = {
  now: Date.now,
  monotonic: () => performance.now(),
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** The ports that the project's own packages need, in a browser. They carry no streams. */
export const ports = { transport, time };
