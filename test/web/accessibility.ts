import axe from "axe-core";
import { expect } from "vitest";
import type { WatchedPage } from "./browser.ts";

interface Violation {
  readonly rule: string;
  readonly help: string;
  readonly where: string;
}

/** Checks what the page currently shows, with all rules of axe or with one. */
export async function expectAccessible({ page }: Pick<WatchedPage, "page">, rule?: string): Promise<void> {
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(axe.source);
  const options = JSON.stringify({ resultTypes: ["violations"], runOnly: rule && [rule] });
  const { violations } = await page.evaluate<axe.AxeResults>(`axe.run(${options})`);
  const found: Violation[] = violations.flatMap(({ id, help, nodes }) =>
    nodes.map(({ html, failureSummary }) => ({ rule: id, help, where: `${html}\n${failureSummary}` })),
  );
  expect(found).toEqual([]);
}
