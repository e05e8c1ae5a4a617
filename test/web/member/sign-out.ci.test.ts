/** Two people use one browser in turn. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const UNUSED =
  'this is the member "Ann" already, a writer: the invite was not used; to join as somebody else, sign out first';
/** All keys and values in IndexedDB as text. */
const STORED = `const opening = indexedDB.open("lattice");
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const database = await done(opening);
  const all = await Promise.all(["blocks", "meta"].map((name) => done(database.transaction(name).objectStore(name).getAll())));
  database.close();
  return JSON.stringify(all, (_, value) => value instanceof Uint8Array || value instanceof ArrayBuffer ? new TextDecoder().decode(value) : value)`;

describeInBrowser("a shared browser", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const browser = new Profile({ canGoOffline: true });
  let page: Page;
  let annsKey = "";
  let bobsInvite = "";

  const invite = (role: string): Promise<string> => node.answer("peer", "invite", "--role", role);
  const joinAs = (name: string, token: string): Promise<unknown> =>
    run(
      page,
      `await globalThis.notes?.close(); notes = await lattice.join("${token}", { name: "${name}" });
      return { isInviteUnused: notes.isInviteUnused, warnings: (await notes.status()).warnings }`,
    );

  it("does not warn of the invite that has admitted it, nor of a link", async () => {
    await node.answer("store", "create", "--root");
    page = await browser.open(site.url());
    const first = await invite("writer");
    for (const token of [first, first, await node.answer("peer", "link")])
      expect(await joinAs("Ann", token)).toEqual({ isInviteUnused: false, warnings: [] });
    annsKey = await run(page, "return lattice.publicKey()");
  });

  it("says that the invite of the next person was not used, with and without a copy, and keeps the name", async () => {
    const unused = { isInviteUnused: true, warnings: [UNUSED] };
    bobsInvite = await invite("reader");
    expect(await joinAs("Bob", bobsInvite)).toEqual(unused);
    for (const token of [bobsInvite, await invite("admin")]) {
      await run(page, "await notes.confirmed(); await notes.forget()");
      expect(await joinAs("Bob", token)).toEqual(unused);
    }
    await run(page, "await notes.confirmed()");
    expect(await node.answer("peer", "list")).not.toContain("Bob");
  });

  it("refuses to sign out while a write is only here", async () => {
    // This loads the code for files.
    await run(page, "await notes.freeFiles(); await notes.close()");
    await browser.setOffline(true);
    await run(
      page,
      `notes = await lattice.open(); await notes.putFile("diary", new Blob(["secret ".repeat(100_000)]))`,
    );
    expect(await failure(page, "lattice.signOut()")).toMatch(/^failed-precondition: .*only in this browser/);
    expect(await run(page, "return lattice.publicKey()")).toBe(annsKey);
    expect(await run(page, STORED)).toMatch(/Ann.*secret/s);
    await browser.setOffline(false);
    await run(page, "await notes.confirmed()");
  });

  it("signs out in all tabs, and leaves nothing of the previous person", async () => {
    const second = await browser.open(site.url());
    await run(page, `annsNotes = notes; notes = undefined`);
    const typingOf = (key: string): string => `lattice:unsaved:store:${key}:1`;
    for (const key of [annsKey, "other"]) await run(second, `localStorage.setItem("${typingOf(key)}", "{}")`);
    await run(second, "await lattice.signOut()");
    const typing = await run(second, "return Object.keys(localStorage).filter((key) => /unsaved/.test(key))");
    expect(typing).toEqual([typingOf("other")]);
    await until(async () =>
      expect(await failure(page, `annsNotes.put("late", "x")`)).toMatch(/^closed: .*signed out/),
    );
    expect(await run(page, "return lattice.publicKey()")).not.toBe(annsKey);
    expect(await run(page, STORED)).not.toMatch(/Ann|diary|secret|127\.0\.0\.1/);
    expect(await node.answer("get", "diary")).toHaveLength("secret ".length * 100_000 - 1);
  });

  it("admits the next person with their own role and name", async () => {
    expect(await joinAs("Bob", bobsInvite)).toEqual({ isInviteUnused: false, warnings: [] });
    expect(await failure(page, `notes.put("a", "1")`)).toMatch(/^permission-denied/);
    expect(await node.answer("peer", "list")).toMatch(/Bob .*reader/);
    for (const call of ['get("diary")', 'child("any")'])
      expect(await failure(page, `annsNotes.${call}`)).toMatch(/^closed/);
  });

  it("says that a new invite has brought a removed member back, also after a reload", async () => {
    await node.answer("peer", "revoke", "Bob", "--yes", "--force");
    await until(async () =>
      expect(await run(page, "return (await notes.status()).membership")).toBe("removed"),
    );
    expect(await failure(page, "lattice.signOut()")).toMatch(/nobody confirms for a former member/);
    for (const tab of page.context().pages()) await tab.reload();
    expect(await joinAs("Cara", await invite("writer"))).toEqual({
      isInviteUnused: false,
      warnings: [
        'the invite has brought the former member "Bob" back; to join as somebody else, sign out first',
      ],
    });
    await run(page, `await notes.put("a", "1"); await notes.confirmed()`);
    expect(await node.answer("history", "a")).toContain("Bob");
  });

  it("ends a join of the previous person that still waits for the node", async () => {
    const token = await invite("writer");
    const second = await browser.open(site.url());
    process.kill(node.pid, "SIGSTOP");
    try {
      await run(
        second,
        `await new Promise((onProgress) => {
          joining = lattice.join("${token}", { database: "slow", onProgress }).then(() => "joined", ({ code }) => code);
        })`,
      );
      await run(page, `await lattice.signOut({ database: "slow" })`);
    } finally {
      process.kill(node.pid, "SIGCONT");
    }
    expect(await run(second, "return joining")).not.toBe("joined");
    expect(await run(page, `return lattice.listStores({ database: "slow" })`)).toEqual([]);
  });

  it("says so if the browser cannot delete the identity", async () => {
    const signOut = `lattice.signOut({ database: "broken" })`;
    await run(
      page,
      `({ clear } = IDBObjectStore.prototype); IDBObjectStore.prototype.clear = () => { throw new Error("broken") }`,
    );
    expect(await failure(page, signOut)).toMatch(/^internal: the browser's storage has failed/);
    await run(page, `IDBObjectStore.prototype.clear = clear; await ${signOut}`);
  });

  it("signs out offline by force", async () => {
    await run(page, "await notes.close()");
    await browser.setOffline(true);
    await run(page, "notes = await lattice.open(); await notes.leave()");
    expect(await failure(page, "lattice.signOut()")).toMatch(/^failed-precondition: no member knows yet/);
    expect(await run(page, "await lattice.signOut({ force: true }); return lattice.listStores()")).toEqual(
      [],
    );
    expect(browser.errors).toEqual([]);
  });
});
