/** A page that is an admin. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { newNode, sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const ROLES = `return Object.fromEntries((await notes.members()).map(({ name, role }) => [name, role ?? "former"]))`;

describeInBrowser("a page that is an admin", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const browser = new Profile();
  let ann: Page;
  let ben: Page;

  it("invites a page with a link, and a node", async () => {
    await node.answer("store", "create", "notes", "--root");
    ann = await browser.open(site.url());
    const invite = await node.answer("peer", "invite", "--role", "admin");
    await run(
      ann,
      `notes = await lattice.join("${invite}", { name: "ann" }); await notes.put("from", "ann")`,
    );

    ben = await browser.open(await run(ann, `return notes.invite({ role: "reader", page: location.href })`));
    await run(ben, `notes = await lattice.join(lattice.takeInvite(), { name: "ben", database: "ben" })`);
    expect(await run(ben, `return notes.get("from")`)).toBe("ann");

    const other = newNode();
    await other.start();
    await other.joinWithoutAccount(await run(ann, "return notes.invite()"));
    expect(await other.answer("get", "from")).toBe("ann");
    await until(async () =>
      expect(await run(ann, "return (await notes.members()).map(({ role }) => role).sort()")).toEqual([
        "admin",
        "owner",
        "reader",
        "writer",
      ]),
    );
  });

  it("promotes a member, whose writes and files the node then confirms", async () => {
    expect(await failure(ben, "notes.invite()")).toMatch(/^permission-denied: /);
    await run(
      ann,
      `await notes.setRole("ben", "writer"); docs = await notes.child("docs", { create: true })`,
    );
    await run(
      ben,
      `for await (const members of notes.watchMembers()) if (members.some(({ isMe, role }) => isMe && role === "writer")) break;
      await notes.rename("Ben"); docs = await notes.child("docs"); await docs.put("from", "ben");
      await notes.putFile("photo", new Blob(["photo ".repeat(100_000)]));
      const { file } = await notes.client.get({ key: model.utf8("photo") });
      for await (const _ of notes.watchHoldings()) if ((await notes.fileHolders([file]))[0].length > 0) break;
      await notes.confirmed()`,
    );
    await until(async () => expect(await run(ann, `return docs.get("from")`)).toBe("ben"));
    await until(async () => expect(await run(ann, ROLES)).toMatchObject({ Ben: "writer" }));
  });

  it("removes a member, and keeps what that has written in a child", async () => {
    await run(ann, `await notes.remove("Ben"); await notes.confirmed()`);
    expect(await run(ann, ROLES)).toMatchObject({ ann: "admin", Ben: "former" });
    // A refusal is no proof, so a page can write until the last member has ended its session.
    await until(async () =>
      expect(await run(ben, "return notes.status()")).toMatchObject({
        membership: "removed",
        isOnline: false,
      }),
    );
    expect(await failure(ben, `docs.put("late", "x")`)).toMatch(/^permission-denied: /);
    expect(await node.answer("get", "from", "--store", "docs")).toBe("ben");
    expect(await node.answer("store", "history", "--store", "docs")).toContain("cut off a revoked member");
    expect(browser.errors).toEqual([]);
  });
});
