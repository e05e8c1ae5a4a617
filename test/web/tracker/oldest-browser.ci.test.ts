/** Pages that lack all that Safari 16.4 lacks, or more. tracker.ci.test.ts has a whole app in such a browser. */
import { expect, it } from "vitest";
import { agedFiles, startingWith } from "../aged-files.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { builtExample, memberPage } from "../page-files.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";
import { Person } from "./person.ts";

describeInBrowser("the oldest browser", () => {
  const plainSite = new Site(async () => agedFiles(await memberPage()));
  const olderSite = new Site(() =>
    startingWith("delete String.prototype.isWellFormed", builtExample("tracker")),
  );
  const browser = new Profile();
  const keeper = new KeeperForPages();

  it("keeps a file without an app and without a worker", async () => {
    const code = `const team = await lattice.create({ name: "plain", token: "${keeper.token()}" });
      await team.putFile("a", new Blob([new Uint8Array(600_000)])); await team.confirmed();
      return (await team.getFile("a")).size`;
    expect(await run(await browser.open(plainSite.url()), code)).toBe(600_000);
  });

  it("an older one shows a line, although the app does not run", async () => {
    olderSite.blocked = /assets\/.*js$/;
    const tab = await browser.open(olderSite.url());
    expect(await new Person(tab).text()).toMatch(/^This browser is too old .* Safari 16.4/);
  });
});
