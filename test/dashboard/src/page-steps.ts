import axe from 'axe-core';
import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';

export const textOf = (locator: Locator): ReturnType<typeof expect.poll<string>> =>
  expect.poll(async () => (await locator.allTextContents()).join('\n'));
export const press = (scope: Page | Locator, name: string) => scope.getByRole('button', { name, exact: true }).click();
export const confirm = async (page: Page, verb: string): Promise<void> => {
  await press(page.getByRole('dialog'), verb);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
};

/** Checks all rules in the present theme. Then it switches the theme, and checks the colours again. */
export async function findingsOfAxe(page: Page, exclude: readonly string[] = []): Promise<readonly string[]> {
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(`${axe.source};0`);
  const check = async (theme: string, runOnly?: readonly string[]): Promise<readonly string[]> => {
    const options = { preload: false, resultTypes: ['violations'], runOnly };
    const violations = await page.evaluate<axe.Result[]>(
      `axe.run(${JSON.stringify({ exclude })}, ${JSON.stringify(options)}).then((all) => all.violations)`,
    );
    return violations.map(({ id, nodes: [first] }) => `${theme} ${id}: ${first?.html} ${first?.failureSummary}`);
  };
  const isDark = await page.evaluate('matchMedia("(prefers-color-scheme: dark)").matches');
  const [theme, other] = isDark ? (['dark', 'light'] as const) : (['light', 'dark'] as const);
  const found = await check(theme);
  await page.emulateMedia({ colorScheme: other });
  return [...found, ...(await check(other, ['color-contrast']))];
}
