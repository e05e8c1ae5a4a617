/** Pages read and write files. Each test continues from the previous one. */
import { createHash, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { sharedNode, temporaryDirectory } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const HELPERS = `
  randomBlob = (count = 40) => new Blob(Array.from({ length: count }, () => crypto.getRandomValues(new Uint8Array(65_000))));
  hashOf = async (blob) => model.toHex(model.sha256(new Uint8Array(await blob.arrayBuffer())));`;

const hashOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");
const inPage = (page: Page, key: string): Promise<string> =>
  run(page, `return hashOf(await notes.getFile("${key}"))`);
const putInPage = (page: Page, key: string): Promise<string> =>
  run(page, `const blob = randomBlob(); await notes.putFile("${key}", blob); return hashOf(blob)`);
/** Only the code that builds and checks chunk lists has their label. */
const hasFileCode = (page: Page): Promise<boolean> =>
  run(
    page,
    `const scripts = performance.getEntriesByType("resource").map(async ({ name }) => (await fetch(name)).text());
    return (await Promise.all(scripts)).some((text) => text.includes("lattice/file/1"))`,
  );

describeInBrowser("files in pages", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const annsBrowser = new Profile({ canGoOffline: true });
  const bobsBrowser = new Profile();
  const smallBrowser = new Profile();
  let ann: Page;
  let bob: Page;
  let photo = "";

  beforeAll(() => node.answer("store", "create", "notes", "--root"));

  async function openTab(browser: Profile, invite?: string): Promise<Page> {
    const page = await browser.open(site.url());
    await run(page, `${HELPERS} notes = await lattice.${invite ? `join("${invite}")` : "open()"}`);
    return page;
  }

  async function putOnNode(key: string, ...flags: string[]): Promise<string> {
    const path = join(temporaryDirectory(), key);
    const bytes = randomBytes(3_500_000);
    writeFileSync(path, bytes);
    await node.answer("put", key, `@${path}`, ...flags);
    return hashOf(bytes);
  }

  async function onNode(key: string): Promise<string> {
    const path = join(temporaryDirectory(), key);
    await node.answer("get", key, "--output", path);
    return hashOf(readFileSync(path));
  }

  /** An open connection would survive the offline mode. */
  async function goOffline(): Promise<void> {
    await run(ann, "await notes.close()");
    await annsBrowser.setOffline(true);
    await run(ann, "notes = await lattice.open()");
  }

  it("reads the file of a node, and loads the code for files only then", async () => {
    photo = await putOnNode("photo");
    ann = await openTab(annsBrowser, await node.answer("peer", "invite"));
    await run(ann, `await notes.putFile("small", new Blob(["hello"])); await notes.confirmed()`);
    const sizes = `const sizes = {};
      for await (const { key, file } of notes.watch()) { sizes[key] = Number(file?.size ?? 0); if (key === "small") return sizes; }`;
    expect(await run(ann, sizes)).toEqual({ photo: 3_500_000, small: 0 });
    expect(await node.answer("get", "small")).toBe("hello");
    expect(await run(ann, `return (await notes.getFile("small")).text()`)).toBe("hello");
    expect(await hasFileCode(ann)).toBe(false);
    expect(await inPage(ann, "photo")).toBe(photo);
    expect(await hasFileCode(ann)).toBe(true);
  });

  it("watches on past values and keys that are not text, as the documentation shows", async () => {
    const line = /^for await .*console\.log\(change\.key, .*$/m.exec(
      readFileSync(join(import.meta.dirname, "../../../docs/build/pages.md"), "utf8"),
    )![0];
    const shown = await run(
      ann,
      `await notes.putFile("icon", new Blob([Uint8Array.of(0xff, 0xd8, 0xff)]));
      await notes.client.put({ key: Uint8Array.of(0x6b, 0xff), value: model.utf8("x") });
      const shown = {};
      await new Promise((resolve, reject) => {
        const console = { log: (key, what) => { shown[key] = String(what); if (key === "small") resolve(); } };
        (async () => { ${line} })().catch(reject);
      });
      for await (const { file } of notes.watch({ prefix: "icon" }))
        return { ...shown, bytes: [...new Uint8Array(await (await notes.downloadFile(file)).arrayBuffer())] }`,
    );
    expect(shown).toEqual({ icon: "3", photo: "3500000", small: "hello", bytes: [0xff, 0xd8, 0xff] });
  });

  it("says what is wrong with bad input", async () => {
    expect(await run(ann, `return notes.getFile("missing")`)).toBeUndefined();
    for (const [call, error] of [
      [`putFile("a", "text")`, /^invalid-argument: the content must be a Blob/],
      [`putFile(1, randomBlob())`, /^invalid-argument: \w+: the key must be a string/],
      [`putFile("a", new Blob(Array(500).fill(randomBlob())))`, /^too-large/],
      [`putFile("a", randomBlob(), { signal: AbortSignal.abort() })`, /^cancelled/],
      [`downloadFile({ size: 1 })`, /^invalid-argument: the file must be a reference/],
      [`get("photo")`, /is a file: .*getFile/],
    ] as const)
      expect(await failure(ann, `notes.${call}`)).toMatch(error);
  });

  it("keeps a file when a node asks for a second copy", async () => {
    bob = await openTab(bobsBrowser, await node.answer("peer", "invite"));
    await putOnNode("kept", "--wait", "all");
    expect(await hasFileCode(bob)).toBe(true);
  });

  it("passes a file to the node and to another page", async () => {
    const hash = await putInPage(ann, "scan");
    await until(async () => expect(await run(bob, `return notes.has("scan")`)).toBe(true));
    expect(await inPage(bob, "scan")).toBe(hash);
    expect(await onNode("scan")).toBe(hash);
  });

  it("reads and writes in a tab that does not lead, also by reference", async () => {
    const second = await openTab(annsBrowser);
    const hash = await putInPage(second, "tab");
    await run(second, "await notes.confirmed()");
    expect([await inPage(ann, "tab"), await inPage(second, "photo")]).toEqual([hash, photo]);
    const isSame = `const blob = randomBlob();
      return await hashOf(await notes.downloadFile(await notes.uploadFile(blob))) === await hashOf(blob)`;
    expect(await run(second, isSame)).toBe(true);
    await run(second, "await notes.close()");
    await second.close();
    expect(await onNode("tab")).toBe(hash);
  });

  it("finishes an upload although the leading tab closes", async () => {
    const second = await openTab(bobsBrowser);
    await run(
      second,
      `blob = randomBlob(); reached = Promise.withResolvers(); goOn = Promise.withResolvers();
      const held = { arrayBuffer: async () => { reached.resolve(); await goOn.promise; return blob.slice(2 << 20).arrayBuffer(); } };
      const slow = Object.assign(blob.slice(), { slice: (from, to) => (from < 2 << 20 ? blob.slice(from, to) : held) });
      putting = notes.putFile("moved", slow); await reached.promise`,
    );
    await bob.close();
    bob = second;
    await run(bob, "goOn.resolve(); await putting; await notes.confirmed()");
    expect(await onNode("moved")).toBe(await run(bob, "return hashOf(blob)"));
  });

  it("refuses a file beyond the quota, and frees its remains", async () => {
    const page = await smallBrowser.open(site.url());
    const session = await page.context().newCDPSession(page);
    await session.send("Storage.overrideQuotaForOrigin", {
      origin: new URL(site.url()).origin,
      quotaSize: 4e6,
    });
    await run(page, `${HELPERS} notes = await lattice.join("${await node.answer("peer", "invite")}")`);
    expect(await failure(page, `notes.putFile("big", randomBlob(200))`)).toMatch(/^disk-full: .*freeFiles/);
    expect(await run(page, `return notes.has("big")`)).toBe(false);
    expect(await run(page, "return notes.freeFiles()")).toBeGreaterThan(1_000_000);
    await until(async () =>
      expect(await failure(page, `notes.putFile("fits", randomBlob(20))`)).toBe("no error"),
    );
    await smallBrowser.close();
  });

  it("works offline, and keeps the only copy although its browser is killed", async () => {
    await putOnNode("unread");
    await until(async () => expect(await run(ann, `return notes.has("unread")`)).toBe(true));
    await goOffline();
    expect(await inPage(ann, "photo")).toBe(photo);
    expect(await failure(ann, `notes.getFile("unread")`)).toMatch(/^unavailable: .*in this browser/);
    const hash = await putInPage(ann, "offline");
    expect(await run(ann, "return notes.status()")).toMatchObject({ unconfirmedFileCount: 1 });
    expect(await failure(ann, "notes.forget()")).toMatch(
      /5 files in "notes" .*offline.* only in this browser/,
    );
    await annsBrowser.kill();

    ann = await openTab(annsBrowser);
    await run(ann, "await notes.confirmed()");
    expect(await run(ann, "return notes.status()")).toMatchObject({ unconfirmedFileCount: 0 });
    await goOffline();
    expect(await onNode("offline")).toBe(hash);
  });

  it("frees unused content", async () => {
    expect(await run(ann, "return notes.freeFiles()")).toBeGreaterThan(2_600_000);
    expect(await inPage(ann, "photo")).toBe(photo);
  });

  it("hands its files over before it leaves, and forgets their content", async () => {
    const hash = await putInPage(ann, "last");
    await annsBrowser.setOffline(false);
    await run(ann, "await notes.leave()");
    await until(async () => expect(await run(ann, "return (await notes.status()).membership")).toBe("left"));
    await run(ann, "await notes.forget()");
    expect(await onNode("last")).toBe(hash);
    const keys = `const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
      return result((await result(indexedDB.open("lattice"))).transaction("meta").objectStore("meta").getAllKeys())`;
    expect(await run(ann, keys)).toEqual(["holder", "seed"]);
  });

  it("leaves no error uncaught", () => {
    expect([...annsBrowser.errors, ...bobsBrowser.errors, ...smallBrowser.errors]).toEqual([]);
  });
});
