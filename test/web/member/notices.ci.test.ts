/** Each tab of a page hears a notice once, whichever tab leads. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { appPage } from "../page-files.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const LISTEN = `heard = []; team.onNotice(({ from, title }) => heard.push(from.name + ": " + title));`;

describeInBrowser("notices in pages", () => {
  const site = new Site(() => appPage(join(import.meta.dirname, "app.program.ts")));
  const keeper = new KeeperForPages();
  const anns = new Profile();
  const bens = new Profile();
  const expectHeard = (page: Page, heard: string[]): Promise<void> =>
    until(async () => expect(await run(page, "return heard")).toEqual(heard));

  it("reach every tab once, across a change of the leader and a reload", async () => {
    const ann = await anns.open(site.url());
    const invite = await run<string>(
      ann,
      `team = await app.create({ name: "Acme", token: "${keeper.token()}" }); await team.rename("Ann"); ${LISTEN}
      return team.invite()`,
    );
    const notify = (title: string): Promise<void> =>
      run(ann, `await team.notify(["Ben"], { title: "${title}" }); await team.confirmed()`);
    const leader = await bens.open(site.url());
    await run(
      leader,
      `team = await app.join("${invite}", { name: "Ben" }); ${LISTEN} await team.confirmed()`,
    );
    await run(ann, "await team.synced()");
    await notify("one tab");
    await expectHeard(leader, ["Ann: one tab"]);

    const follower = await bens.open(site.url());
    await run(
      follower,
      `team = await app.resume(); ${LISTEN} await team.notify(["Ann"], { title: "from a follower" })`,
    );
    await expectHeard(ann, ["Ben: from a follower"]);
    await notify("two tabs");
    await expectHeard(leader, ["Ann: one tab", "Ann: two tabs"]);
    await expectHeard(follower, ["Ann: two tabs"]);

    await Promise.all([leader.close(), notify("new leader")]);
    await expectHeard(follower, ["Ann: two tabs", "Ann: new leader"]);

    await follower.reload();
    await notify("while closed");
    await run(follower, `team = await app.resume(); ${LISTEN}`);
    await expectHeard(follower, ["Ann: while closed"]);
    expect([...anns.errors, ...bens.errors]).toEqual([]);
  });
});
