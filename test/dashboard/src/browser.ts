import { existsSync } from 'node:fs';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';

const program = ['/usr/bin/chromium', '/usr/bin/chromium-browser'].find((path) => existsSync(path));

/** Starts Chromium so that it can reach only the loopback address. */
export function launchBrowser(): Promise<Browser> {
  if (!program) throw new Error('start Chromium: it is not installed. Run ./trireme install --for-tests');
  return chromium.launch({
    executablePath: program,
    args: [
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
      '--no-proxy-server',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-domain-reliability',
      '--disable-sync',
      '--disable-breakpad',
      '--no-pings',
      '--disable-gpu',
      '--disable-software-rasterizer',
      '--disable-smooth-scrolling',
      '--font-render-hinting=none',
    ],
  });
}

export interface Visit extends AsyncDisposable {
  readonly page: Page;
  /** Uncaught errors, violations of the Content-Security-Policy, alerts, and requests to other origins. */
  readonly faults: readonly string[];
  /** Changes the route, as a link does: `show('pods?namespace=shop')`. */
  show(route: string): Promise<void>;
  /** Loads another dashboard into the same window, which costs far less than a new window. */
  load(url: string): Promise<void>;
}

/** Opens a dashboard in a window of 1440 × 900 that shares nothing with others. */
export async function visit(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<Visit> {
  const context = await browser.newContext({
    viewport: { width: 1440, height: 900 },
    reducedMotion: 'reduce',
    ...options,
  });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const faults: string[] = [];
  const hosts = new Set<string>();
  const checkHost = (address: string): void => {
    if (!/^(data|blob):/.test(address) && !hosts.has(new URL(address).host)) faults.push(`request to ${address}`);
  };
  page.on('request', (request) => checkHost(request.url()));
  page.on('websocket', (socket) => checkHost(socket.url()));
  page.on('pageerror', (error) => faults.push(error.stack ?? error.message));
  // A test that expects a question answers it itself.
  page.on('dialog', (dialog) => dialog.type() === 'alert' && faults.push(`alert: ${dialog.message()}`));
  // Chromium also logs each refused request, which the app expects and shows.
  page.on('console', (message) => {
    if (message.type() === 'error' && !/^(Failed to load resource|WebSocket connection)/.test(message.text()))
      faults.push(message.text());
  });
  const load = async (address: string): Promise<void> => {
    hosts.add(new URL(address).host);
    await page.goto(address);
  };
  await load(url);
  return {
    page,
    faults,
    load,
    show: (route) => page.evaluate(`void (location.hash = ${JSON.stringify(`#/${route}`)})`),
    [Symbol.asyncDispose]: () => context.close(),
  };
}
