/** Starts Debian's Chromium, or the one at `LATTICE_CHROMIUM`. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chromium, type BrowserContext, type BrowserContextOptions } from "playwright-core";
import { DEADLINE_MS } from "./until.ts";

export const CHROMIUM = process.env["LATTICE_CHROMIUM"] ?? "/usr/bin/chromium";
const HEADLESS_SHELL = `${CHROMIUM}-headless-shell`;

const FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/**
 * The address bar's popups are web pages, which take half the time of a start. `--disable-features` would replace
 * Playwright's list, which keeps Chromium from calling its maker.
 */
const LOCAL_STATE = {
  browser: { enabled_labs_experiments: ["webui-omnibox-popup@2", "webui-omnibox-aim-popup@2"] },
};

export interface ChromiumOptions extends BrowserContextOptions {
  readonly flags?: readonly string[];
  /**
   * Uses Chromium's headless shell if it is installed, which starts and loads pages in half the time. It lacks the
   * browser's settings and permissions, which few tests need.
   */
  readonly isLean?: boolean;
}

/** The browser keeps its data in `directory`, which may hold the data of an earlier start. */
export async function launchChromium(
  directory: string,
  options: ChromiumOptions = {},
): Promise<BrowserContext> {
  const { flags = [], isLean = false, ...contextOptions } = options;
  const localState = join(directory, "Local State");
  mkdirSync(directory, { recursive: true });
  if (!existsSync(localState)) writeFileSync(localState, JSON.stringify(LOCAL_STATE));
  const context = await chromium.launchPersistentContext(directory, {
    executablePath: isLean && existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : CHROMIUM,
    headless: true,
    args: [...FLAGS, ...flags],
    ...contextOptions,
  });
  context.setDefaultTimeout(DEADLINE_MS);
  return context;
}
