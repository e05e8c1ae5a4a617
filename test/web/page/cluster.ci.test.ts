/** Each test continues from the previous one. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { lattice, TestCluster } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { LATTICE } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

const VALUES = {
  "config/limits": '{"requests":500,"burst":50,"region":"Zürich"}',
  "config/motd": "Maintenance on Sunday",
  "feature-flags": '{"newCheckout":true}',
};

describeOnScreens("the page of a cluster", (screen) => {
  const node = pageNode();
  let directory = "";
  let cluster: TestCluster;
  const run = (...words: string[]): Promise<string> =>
    node.answer("cluster", ...words, "--endpoints", cluster.addresses.join());
  const heading = (name: string | RegExp): Locator => screen.page.getByRole("heading", { name });
  const button = (name: string): Locator => screen.page.getByRole("button", { name, exact: true });
  const cardOf = (name: string): Locator => screen.page.getByRole("listitem").filter({ has: heading(name) });

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "lattice-web-cluster-"));
    cluster = await TestCluster.start({
      program: lattice(LATTICE),
      size: 3,
      directory: join(directory, "3"),
    });
    const [lease] = /\b[0-9a-f]{6,}\b/.exec(await run("lease", "grant", "3000"))!;
    await Promise.all([
      ...Object.entries(VALUES).map(([key, value]) => run("put", key, value)),
      run("put", "scheduler", "worker-2", "--lease", lease),
    ]);
  });

  afterAll(async () => {
    await cluster?.end();
    rmSync(directory, { recursive: true, force: true });
  });

  it("says how to configure a cluster if the node knows none", async () => {
    await screen.open(node, "/cluster");
    await expectShown(screen.page.getByText("--endpoints HOST:PORT,…"));
    await screen.check();
  });

  it("says that the cluster is healthy, and shows its keys with their leases", async () => {
    await node.stop();
    await node.start("--endpoints", cluster.addresses[0]!);
    await expectShown(heading("Healthy. With 3 members, it survives one failure"));
    await expectShown(screen.page.getByRole("listitem").filter({ hasText: /config\/.*2 keys/ }));
    await expectShown(screen.page.getByRole("listitem").filter({ hasText: /scheduler.*4\d min left/ }));
    await screen.use(button("scheduler"));
    await expectShown(screen.page.getByRole("definition").filter({ hasText: /^4\d min left$/ }));
    await screen.check("cluster");
    await run("del", "scheduler");
    await expectShown(screen.page.getByText("This key does not exist."));
    await screen.use(button("Back to the keys"));
  });

  it("finds a value, and follows its changes", async () => {
    await screen.type(screen.page.getByRole("searchbox"), "ZÜRICH");
    await expectShown(screen.page.getByText("1 result"));
    await screen.check("cluster-search");
    await screen.use(button("config/limits"));
    const detail = screen.page.getByRole("region", { name: "Selected key" });
    await expectShown(detail.getByText("burst"));
    await run("put", "config/limits", "none in Zürich");
    await expectShown(detail.getByText("none in Zürich"));
  });

  it("shows all members with the figures of the command line", async () => {
    await screen.use(screen.page.getByRole("link", { name: "Members" }));
    // An election changes all figures, so each try reads both sides.
    await until(async () => {
      const { name: leader } = await cluster.leader();
      const told = await run("status", "--json");
      const members = told.split("\n").flatMap((line) => JSON.parse(line) as MemberStatus | MemberStatus[]);
      expect(members).toHaveLength(3);
      for (const { name, term, index } of members) {
        const role = cardOf(name).getByText(name === leader ? "leader" : "follower", { exact: true });
        expect(await role.isVisible()).toBe(true);
        const figures = (await cardOf(name).getByRole("definition").allInnerTexts()).map(Number);
        expect(figures[0]).toBe(term);
        expect(figures[2]).toBeGreaterThanOrEqual(index);
      }
    });
  });

  it("shows a member that has failed, and still the keys", async () => {
    const killed = cluster.members[0]!;
    await killed.end("SIGKILL");
    await expectShown(heading("n1 does not answer. The cluster works, but survives no further failure"));
    await expectShown(cardOf("n1").getByText(`no member answers at ${killed.address}`));
    await screen.check("cluster-members");
    await screen.use(screen.page.getByRole("link", { name: "Data" }));
    await expectShown(button("feature-flags"));
    killed.start();
    await expectShown(heading("Healthy. With 3 members"));
  });
});

interface MemberStatus {
  readonly name: string;
  readonly term: number;
  readonly index: number;
}
