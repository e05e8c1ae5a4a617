import { readFileSync } from "node:fs";
import type axe from "axe-core";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { isThorough, type WatchedPage } from "./browser.ts";

interface Violation {
  readonly rule: string;
  readonly help: string;
  readonly where: string;
}

const AXE = readFileSync(new URL(import.meta.resolve("axe-core/axe.min.js")), "utf8");

/** Only these rules can give another result in another theme. */
const COLOR_RULES: readonly string[] = ["color-contrast", "link-in-text-block"];

type Theme = "light" | "dark";

/** Checks the page in the usual theme. A thorough run checks the colors of the other theme first. */
export async function expectAccessibleInThemes(
  { page }: Pick<WatchedPage, "page">,
  usual: Theme,
  takePicture: (theme: Theme) => Promise<unknown>,
): Promise<void> {
  const other = usual === "light" ? "dark" : "light";
  for (const theme of isThorough ? ([other, usual] as const) : [usual]) {
    await page.emulateMedia({ colorScheme: theme });
    await takePicture(theme);
    await expectAccessible({ page }, theme === usual ? undefined : COLOR_RULES);
  }
}

/** Checks what the page currently shows. Default: with all rules of axe. */
export async function expectAccessible(
  { page }: Pick<WatchedPage, "page">,
  rules?: readonly string[],
): Promise<void> {
  if (await page.evaluate('typeof axe === "undefined"')) await loadAxe(page);
  const options = JSON.stringify({ resultTypes: ["violations"], runOnly: rules });
  const violations = await page.evaluate<axe.Result[]>(`axe.run(${options}).then((all) => all.violations)`);
  const found: Violation[] = violations.flatMap(({ id, help, nodes }) =>
    nodes.map(({ html, failureSummary }) => ({ rule: id, help, where: `${html}\n${failureSummary}` })),
  );
  expect(found).toEqual([]);
}

/** Chromium keeps the compiled code of a script for the next page. `page.evaluate` would compile it each time. */
async function loadAxe(page: Page): Promise<void> {
  // The session stays, because the end of any session removes a virtual authenticator.
  const session = await page.context().newCDPSession(page);
  const { exceptionDetails } = await session.send("Runtime.evaluate", { expression: AXE });
  expect(exceptionDetails).toBeUndefined();
}
