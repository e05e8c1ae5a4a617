/** Finds things in the view of the members. */
import type { Locator, Page } from "playwright-core";
import type { Daemon } from "../../harness/daemons/index.ts";

export function button(within: Page | Locator, name: string): Locator {
  return within.getByRole("button", { name, exact: true });
}

export function row(page: Page, list: string, hasText: string): Locator {
  return page.getByRole("list", { name: list, exact: true }).getByRole("listitem").filter({ hasText });
}

export async function membersPath(node: Daemon, store: string): Promise<string> {
  const status = JSON.parse(await node.answer("store", "status", "--store", store, "--json")) as {
    store: { id: string };
  };
  return `/stores/${status.store.id.replaceAll("-", "")}/members`;
}
