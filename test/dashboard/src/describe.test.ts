import { createDiscovery } from '@trireme/client';
import { hasPrograms, run } from '@trireme/programs';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { launchBrowser, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { password } from './demo-objects.ts';
import { startEveryKind } from './every-kind.ts';
import { administrator, clientOf } from './served-cluster.ts';

/** kubectl's own words, and the defaults that it prints for absent fields. */
const prose: readonly RegExp[] = [
  /<(none|unset|nil|unknown|default)>|Optional: +false|Host Port: +0\/TCP|IsDefaultClass: +No|Mon, 01 Jan 0001 \S+ \S+/g,
  /\b0 (Waiting|Succeeded|Failed)|\b(desired|in total|total|terminates|with prefix|is exceeded|in(?= \[))\b/g,
  /\((a |bare |Total limits|Selected pods|r[ow]\b)[^)]*\)|on pods +\(as/g,
  /\b(tcp-socket|http-get|op=|(success|failure)(Threshold)?=|CIDR:|openAPIV3Schema:|stubPKCS10Request:)/g,
];
/** An older kubectl asks for versions of these that are no longer served. */
const onceBeta = /^(ipaddresses|servicecidrs|volumeattributesclasses)\./;
const ages = /(?<= {2})\d+[ms](\d+s)?( \(x\d+ over \w+\))?(?= {2,}[a-z])|(?<=%\)) +\w+$/g;

const wordsOf = (text: string): readonly string[] =>
  text
    .replace(/ ([\d:]{8}) \+0000 UTC/g, 'T$1Z')
    .replace(
      /\w{3}, \d\d \w{3} \d{4} [\d:]{8} [+-]\d{4}|\d{4}-\d\d-\d\dT[\d:.]+Z/g,
      (time) => ` ${Math.floor(Date.parse(time) / 1000)} `,
    )
    .toLowerCase()
    .replace(/\b(\d+)s\b/g, '$1')
    .match(/[a-z\d]+(?:[.-][a-z\d]+)*/g) ?? [];

/** The lines with a value that the page lacks. Labels, the heads of tables and ages are no values. */
function missingLines(described: string, shown: string): readonly string[] {
  // The page has 'Host path' for 'HostPath'.
  const known = new Set(wordsOf(shown).flatMap((word, at, all) => [word, word + all[at + 1]]));
  const lines = described.replace(/^.*\n[ \t]*[-=]{3}[-= \t]*$/gm, '').split('\n');
  return lines.flatMap((line) => {
    const values = prose
      .reduce((rest, words) => rest.replace(words, ' '), line.replace(ages, ''))
      .replace(/^\s*(?![A-Z_]{4,}:)[A-Z](?:[\w()/-]| (?! ))*:(\s|$)/, '');
    const missing = wordsOf(values).filter((word) => !known.has(word));
    return missing.length > 0 ? `${line.trim()} [${missing.join(' ')}]` : [];
  });
}

/** Opens all that is folded, and reads the drawer with its exact times. */
const readDrawer = (page: Page): Promise<string> =>
  page.evaluate(`(async () => {
    const all = (selector) => [...document.querySelectorAll('.drawer ' + selector)];
    for (let depth = 0; depth < 3; depth++) {
      for (const each of all('details')) each.open = true;
      for (const each of all('button')) if (each.textContent.startsWith('Show all')) each.click();
      await new Promise(requestAnimationFrame);
    }
    return [...all('> *').map((each) => each.innerText), ...all('time').map((each) => each.dateTime)].join(' ');
  })()`);

it.skipIf(!hasPrograms('the details of objects', 'chromium', 'kubectl'))(
  'shows every value of kubectl describe, for an object of every kind',
  async () => {
    using app = await buildApp();
    const demo = await startEveryKind(app.directory);
    onTestFinished(demo.close);
    const admin = administrator('admin');
    const [client, target] = [clientOf(demo.cluster, admin), await demo.target(admin)];
    await using browser = await launchBrowser();
    const { page, show, faults } = await visit(browser, await demo.dashboard(admin));
    const served = (await createDiscovery(client).read()).filter(({ verbs }) => verbs.includes('list'));
    const kinds = new Map(served.map(({ ref }) => [[ref.resource, ref.group].filter(Boolean).join('.'), ref]));
    expect(kinds.size).toBeGreaterThan(65);
    for (const [key, ref] of kinds) {
      const all = (await client.resource(ref).list()).items.map(({ metadata }) => metadata);
      const { namespace = '', name = '' } = all.find((each) => each.name?.startsWith('sample')) ?? all[0] ?? {};
      expect(name, `testdata/every-kind.yaml needs one of ${key}`).not.toBe('');
      await show(`none?open=${key}/${namespace}/${name}`);
      await page.locator(`.drawer:has(.drawer-head:has-text("${ref.kind}")) h3:text-is("Metadata")`).waitFor();
      const flags = ['--kubeconfig', target.kubeconfig, '--cache-dir', `${target.kubeconfig}.cache`, '-n', namespace];
      const compare = async () => {
        const { code, stdout, stderr } = await run('kubectl', ['describe', key, name, ...flags], {
          env: { TZ: 'UTC' },
        });
        // Metrics have a new time in each answer.
        const described = ref.group === 'metrics.k8s.io' ? stdout.replace(/Timestamp:.*/g, 'Timestamp:') : stdout;
        return code === 0 || onceBeta.test(key) ? missingLines(described, await readDrawer(page)) : [stderr];
      };
      await expect.poll(compare, { message: key }).toEqual([]);
      expect(await page.content()).not.toMatch(new RegExp(`${password}|${btoa(password)}|PRIVATE KEY`));
    }
    expect(faults).toEqual([]);
  },
);
