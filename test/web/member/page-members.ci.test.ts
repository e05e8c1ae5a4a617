/** How nodes treat members that they cannot dial. */
import { expect, it } from "vitest";
import { newNode, type Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

async function seenBy(node: Daemon): Promise<unknown> {
  const { peers } = await node.json<{ peers: { name: string; route: string; problem?: unknown }[] }>(
    "peer",
    "list",
  );
  const { route, problem } = peers.find(({ name }) => name === "ann") ?? {};
  return problem ?? route;
}

describeInBrowser("a page among nodes", () => {
  const site = new Site();
  const browser = new Profile();

  it("syncs with a node that does not listen for pages, and is no problem when it is closed", async () => {
    const host = newNode();
    const other = newNode();
    await Promise.all([host.start("--browsers"), other.start()]);
    await host.answer("store", "create", "--root");
    await other.joinWithoutAccount(await host.answer("peer", "invite"));
    const page = await browser.open(site.url());
    await run(page, `notes = await lattice.join("${await host.answer("peer", "invite")}", { name: "ann" })`);
    await run(page, `await notes.put("a", "1")`);
    await until(async () => expect(await other.answer("get", "a")).toBe("1"));
    await until(async () => expect(await seenBy(host)).toBe("page"));
    await until(async () => expect(await seenBy(other)).toMatch(/^page/));
    await page.close();
    for (const node of [host, other]) {
      await until(async () => expect(await seenBy(node)).toBe("page, offline"));
      expect((await node.run(["node", "doctor"])).out).not.toContain("ann");
      expect(await node.answer("store", "why")).toContain("it is a page");
    }
    expect(browser.errors).toEqual([]);
  });
});
