import { expect } from "vitest";
import { expectAccessibleInThemes } from "../accessibility.ts";
import { isThorough, type WatchedPage } from "../browser.ts";
import type { StarterUser } from "./starter-user.ts";

export const PHONE = { width: 390, height: 844 };
export const DESKTOP = { width: 1200, height: 760 };

export type User = StarterUser & { readonly watched: WatchedPage };

/** Waits for the text, and checks the screen that has it. A phone has the dark theme. */
export async function check(user: User, text: string): Promise<void> {
  const { watched } = user;
  await user.sees(text);
  const { width } = watched.page.viewportSize()!;
  await expectAccessibleInThemes(watched, width < DESKTOP.width && !isThorough ? "dark" : "light", (theme) =>
    watched.picture(`${width}-${theme}-${text.replaceAll(/\W+/g, "-")}`),
  );
  expect(await user.all("html, dialog", "scrollWidth > each.clientWidth"), text).not.toContain(true);
  if (user.clickCount > 0) expect(await user.all(":focus", "tagName"), text).toHaveLength(1);
  expect(watched.complaints.filter((line) => /(style|script|img|default)-src/.test(line))).toEqual([]);
}
