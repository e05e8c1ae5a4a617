/** Pages as members of the store of a daemon. Each test continues from the previous one. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { expectVerified, newNode, sharedNode, temporaryDirectory } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const ENTRIES = "return Object.fromEntries(await Array.fromAsync(notes.entries()))";

describeInBrowser("pages that are members", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const annsBrowser = new Profile({ canGoOffline: true });
  const bobsBrowser = new Profile();
  let ann: Page;
  let bob: Page;
  let invite = "";

  beforeAll(() => node.answer("store", "create", "notes", "--root"));

  const onNode = async (): Promise<Record<string, string>> => {
    const { entries } = await node.json<{ entries: { key: string; value: string }[] }>(
      "list",
      "--store",
      "notes",
    );
    return Object.fromEntries(entries.map(({ key, value }) => [key, value]));
  };
  const newInvite = (): Promise<string> => node.answer("peer", "invite", "--store", "notes");

  it("says what is wrong with bad input", async () => {
    ann = await annsBrowser.open(site.url());
    expect(await failure(ann, "lattice.open()")).toMatch(/^not-found: .* join one with an invite$/);
    expect(await failure(ann, "lattice.join()")).toMatch(
      /^invalid-argument: join: the invite must be a string/,
    );
    expect(await failure(ann, "lattice.join('lattice1abc')")).toMatch(/^invite-invalid/);
    expect(await failure(ann, "lattice.join('x', { type: 'log' })")).toMatch(/must be a store type/);
  });

  it("joins by a link, whose invite reaches no server and leaves the address bar", async () => {
    invite = await newInvite();
    await node.answer("put", "first", "from the node");
    await ann.goto(`${site.url()}notes?a=1#${invite}`);
    await run(ann, `notes = await lattice.join(lattice.takeInvite(), { name: "ann" })`);
    expect(await run(ann, ENTRIES)).toEqual({ first: "from the node" });
    expect(ann.url()).toBe(`${site.url()}notes?a=1`);
    expect(site.requests.join()).not.toContain("lattice1");
    expect(await node.answer("peer", "list")).toContain("ann");
  });

  it("shows the writes of one page in the watch of another", async () => {
    const bobsInvite = await newInvite();
    bob = await bobsBrowser.open(site.url());
    await run(bob, `notes = await lattice.join("${bobsInvite}", { name: "bob" })`);
    await run(
      bob,
      `seen = {}; (async () => { for await (const c of notes.watch()) seen[c.key] = c.value; })()`,
    );
    await run(ann, `await notes.put("json", { n: 1 }); await notes.confirmed()`);
    expect(await onNode()).toMatchObject({ json: '{"n":1}' });
    await until(async () =>
      expect(await run(bob, "return seen")).toEqual({ first: "from the node", json: '{"n":1}' }),
    );
    expect(await run(ann, "return notes.status()")).toMatchObject({
      isOnline: true,
      unconfirmedCount: 0,
      warnings: [],
    });
  });

  it("converges although a page wrote offline and its browser was killed", async () => {
    await run(ann, "await notes.close()");
    await annsBrowser.setOffline(true);
    await run(ann, `notes = await lattice.join("${invite}")`);
    await run(bob, `await notes.put("first", "from bob"); await notes.confirmed()`);
    await run(
      ann,
      `for (let n = 0; n < 150; n++) await notes.put("offline/" + n, "v" + n); await notes.delete("json")`,
    );
    expect(await run(ann, "return notes.status()")).toMatchObject({ isOnline: false, unconfirmedCount: 151 });
    expect(await failure(ann, "notes.forget()")).toMatch(/^failed-precondition: .*only in this browser/);
    await run(ann, `await notes.put("last", "just before the kill")`);
    await annsBrowser.kill();
    expect(await onNode()).not.toHaveProperty("last");

    ann = await annsBrowser.open(site.url());
    await run(ann, "notes = await lattice.open(); await notes.confirmed()");
    const all = await onNode();
    expect(Object.keys(all)).toHaveLength(152);
    expect(all).toMatchObject({ first: "from bob", last: "just before the kill", "offline/149": "v149" });
    for (const page of [ann, bob]) await until(async () => expect(await run(page, ENTRIES)).toEqual(all));
    await expectVerified(node);
  });

  it("opens a child store of another type, with the typed client", async () => {
    await node.answer("store", "create", "events", "--type", "core:logstore", "--parent", "notes");
    await node.answer("append", "one", "--store", "events");
    expect(await failure(ann, `notes.child("events")`)).toMatch(/is a core:logstore, not a core:kvstore/);
    await run(
      ann,
      `events = await notes.child("events", { type: logstore }); followed = [];
      (async () => { for await (const { entry } of events.client.follow({ tail: 9 }))
        if (entry) followed.push(new TextDecoder().decode(entry.content)); })()`,
    );
    await until(async () => expect(await run(ann, "return followed")).toEqual(["one"]));
    await run(ann, `await events.client.append({ content: model.utf8("two") }); await events.confirmed()`);
    await until(async () => expect(await run(ann, "return followed")).toEqual(["one", "two"]));
    expect(await node.answer("read", "--store", "events")).toContain("two");
    expect(await failure(ann, `events.client.append({ content: "text" })`)).toMatch(/must be a Uint8Array/);
    await run(ann, "await events.close()");
    expect(await failure(ann, "events.client.count({})")).toMatch(/^closed/);
  });

  it("has the writes of a child as soon as it opens it after a join", async () => {
    await node.answer("store", "create", "scans", "--parent", "notes");
    await node.answer("put", "a", "1", "--store", "scans");
    const read = `const root = await lattice.join("${await newInvite()}", { database: "fresh" });
      const child = await root.child("scans");
      return child.get("a").finally(() => Promise.all([child.close(), root.close()]))`;
    expect(await run(ann, read)).toBe("1");
  });

  it("lets a tab with another store type take over, while the watch of the first goes on", async () => {
    const second = await bobsBrowser.open(site.url());
    await run(second, `events = await lattice.open("events", { type: logstore })`);
    await until(async () =>
      expect(await run(second, "return Number((await events.client.count({})).count)")).toBe(2),
    );
    await run(second, `await (await lattice.open()).put("tab", "second")`);
    await until(async () => expect(await run(bob, "return seen.tab")).toBe("second"));
    await until(async () => expect(await run(ann, `return notes.get("tab")`)).toBe("second"));
    await second.close();
    await run(ann, `await notes.delete("tab")`);
    await until(async () => expect(await run(bob, "return seen.tab")).toBeUndefined());
  });

  it("creates a child store only as an admin", async () => {
    expect(await failure(ann, `notes.createChild("drafts")`)).toMatch(/^permission-denied/);
    const admin = await node.answer("peer", "invite", "--store", "notes", "--role", "admin");
    await run(
      ann,
      `boss = await lattice.join("${admin}", { database: "admin" });
      const drafts = await boss.createChild("drafts");
      await drafts.put("plan", "none"); await boss.confirmed(); await drafts.close()`,
    );
    expect(await node.answer("get", "plan", "--store", "drafts")).toBe("none");
  });

  it("counts the writes of a child in the status of its root", async () => {
    await run(ann, `drafts = await boss.child("drafts")`);
    process.kill(node.pid, "SIGSTOP");
    const status = await run(
      ann,
      `await drafts.put("plan", "later"); await drafts.close(); return boss.status()`,
    ).finally(() => process.kill(node.pid, "SIGCONT"));
    expect(status).toMatchObject({ unconfirmedCount: 1, isInSync: false });
    await run(ann, "await boss.confirmed(); await boss.close()");
    expect(await node.answer("get", "plan", "--store", "drafts")).toBe("later");
  });

  it("refuses writes beyond the quota, and loses none that it has acknowledged", async () => {
    // A running browser remembers for a while how much room there was.
    await bobsBrowser.kill();
    bob = await bobsBrowser.open(site.url());
    const { origin } = new URL(site.url());
    const session = await bob.context().newCDPSession(bob);
    const { usage } = await session.send("Storage.getUsageAndQuota", { origin });
    await session.send("Storage.overrideQuotaForOrigin", { origin, quotaSize: usage + 1_000_000 });
    const fill = `(async () => { for (count = 0; count < 100; count++)
      await notes.put("big/" + count, model.toHex(model.systemRandom.bytes(50_000))); })()`;
    await run(bob, "notes = await lattice.open()");
    expect(await failure(bob, fill)).toMatch(/^disk-full/);
    const count = await run<number>(bob, "return count");
    const kept = `return (await Array.fromAsync(notes.entries({ prefix: "big/" }))).length`;
    expect(await run(bob, kept)).toBe(count);
    await bob.reload();
    await run(bob, "notes = await lattice.open()");
    expect(await run(bob, kept)).toBe(count);
    await session.send("Storage.overrideQuotaForOrigin", { origin });
    await until(async () => expect(await failure(bob, `notes.put("room", "again")`)).toBe("no error"));
    await run(bob, "await notes.confirmed()");
    expect(Object.keys(await onNode()).filter((key) => key.startsWith("big/"))).toHaveLength(count);
  });

  it("moves identities to and from the command line", async () => {
    const other = newNode({ env: { LATTICE_PASSPHRASE: "sesame" } });
    const file = join(temporaryDirectory(), "id");
    const key = await run<string>(ann, "return lattice.publicKey()");
    writeFileSync(file, await run<string>(ann, `return lattice.exportIdentity({ passphrase: "sesame" })`));
    expect(await other.answer("node", "identity", "import", file)).toContain(key.slice(0, 8));

    await other.answer("node", "identity", "export", `${file}2`, "--passphrase", "--embedded");
    const text = JSON.stringify(readFileSync(`${file}2`, "utf8"));
    expect(await failure(ann, `lattice.importIdentity(${text})`)).toMatch(/^unauthenticated: .*passphrase/);
    const [here, there] = ["", `database: "second"`].map((more) => `{ passphrase: "sesame", ${more} }`);
    expect(await failure(ann, `lattice.importIdentity(${text}, ${here})`)).toMatch(/forget them first/);
    await run(ann, `await lattice.importIdentity(${text}, ${there})`);
    expect(await run(ann, `return lattice.publicKey({ database: "second" })`)).toBe(key);
  });

  it("leaves no error uncaught", () => {
    expect([...annsBrowser.errors, ...bobsBrowser.errors]).toEqual([]);
  });
});
