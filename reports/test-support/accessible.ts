/** Looks for barriers with axe-core, such as text that is too pale, or a control without a name. */
import axe from 'axe-core';
import type { Page } from 'playwright-core';

/**
 * Each problem in a line, with the elements that have it. The page must allow scripts of the test: open it with
 * `bypassCSP`.
 */
export async function barriersIn(page: Page): Promise<readonly string[]> {
  await page.addScriptTag({ content: axe.source });
  const { violations } = (await page.evaluate('axe.run()')) as {
    readonly violations: readonly {
      readonly id: string;
      readonly help: string;
      readonly nodes: readonly { readonly target: readonly string[] }[];
    }[];
  };
  return violations.map(
    ({ id, help, nodes }) =>
      `${id}: ${help} (${nodes
        .map(({ target }) => target.join(' '))
        .slice(0, 5)
        .join(', ')})`,
  );
}
