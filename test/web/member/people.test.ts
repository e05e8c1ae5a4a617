/** Pages as the devices of one person. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const OWN_DEVICES = `return (await notes.people()).find(({ isMe }) => isMe).devices.map(({ name }) => name)`;

describeInBrowser("a person with several pages", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const [site, browser] = [new Site(), new Profile()];
  let laptop: Page;
  let phone: Page;
  let phrase = "";

  it("joins with a phrase, and adds a second page with a link", async () => {
    await node.answer("store", "create", "notes", "--root");
    await node.answer("store", "upgrade", "--yes");
    laptop = await browser.open(site.url());
    phrase = await run(laptop, "return lattice.newPhrase()");
    const invite = await node.answer("peer", "invite");
    await run(
      laptop,
      `notes = await lattice.join("${invite}", { name: "laptop", phrase: "${phrase}" }); await notes.renamePerson("Ben")`,
    );

    const link = await run<string>(laptop, "return notes.addDevice({ page: location.href })");
    phone = await browser.open(link);
    await run(
      phone,
      `notes = await lattice.join(lattice.takeInvite(), { name: "phone", database: "phone" }); await notes.put("from", "phone")`,
    );
    await until(async () => expect(await run(laptop, `return notes.get("from")`)).toBe("phone"));
    await until(async () => expect(await run(laptop, OWN_DEVICES)).toEqual(["Ben (laptop)", "Ben (phone)"]));
  });

  it("removes the younger page, but not the older one", async () => {
    expect(await failure(phone, `notes.removeDevice("laptop")`)).toMatch(/^permission-denied: .*phrase/);
    await run(laptop, `await notes.removeDevice("phone"); await notes.confirmed()`);
    await until(async () =>
      expect(await run(phone, "return (await notes.status()).membership")).toBe("removed"),
    );
  });

  it("recovers in a third page with the phrase, and removes the lost one", async () => {
    const link = await run<string>(laptop, "return notes.link()");
    await Promise.all([laptop.close(), phone.close()]);
    const tablet = await browser.open(site.url());
    await run(
      tablet,
      `notes = await lattice.join("${link}", { name: "tablet", database: "tablet", phrase: "${phrase}" });
      await notes.removeDevice("laptop", { phrase: "${phrase}" });
      await notes.put("back", await notes.get("from")); await notes.confirmed()`,
    );
    expect(await run(tablet, OWN_DEVICES)).toEqual(["Ben (tablet)"]);
    expect(await node.answer("get", "back")).toBe("phone");
    expect(browser.errors).toEqual([]);
  });
});
