/** The main jobs of pages in Firefox and WebKit. All other tests use Chromium. Each test continues from the previous one. */
import { createHash, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { sharedNode, temporaryDirectory } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { describeInEngines } from "./engines/describe-in-engines.ts";
import { firefox } from "./engines/firefox.ts";
import { webkit } from "./engines/webkit.ts";
import { run, type Tab } from "./in-tab.ts";
import { SANDBOXED_PATH, Site } from "./site.ts";

const HASH_OF = `hashOf = async (blob) => model.toHex(model.sha256(new Uint8Array(await blob.arrayBuffer())));`;
const hashOf = (path: string): string => createHash("sha256").update(readFileSync(path)).digest("hex");

/** Clicks the innermost element with this text as soon as it is there. */
async function click(tab: Tab, text: string, selector = "body *"): Promise<void> {
  const clicking = `const all = [...document.querySelectorAll("${selector}")];
    const found = all.findLast((each) => each.textContent.trim() === "${text}");
    if (found === undefined) throw new Error("the page has no ${text}: " + document.body.innerText);
    found.click();`;
  await until(() => run<void>(tab, clicking));
}

async function expectText(tab: Tab, text: string): Promise<void> {
  await until(async () => expect(await run(tab, "return document.body.innerText")).toContain(text));
}

describeInEngines(
  "the main jobs",
  ({ home, open }) => {
    const host = sharedNode({ hasPage: true, flags: ["--browsers"] });
    const site = new Site();
    let tab: Tab;

    const onNode = (...words: string[]): Promise<string> => host.answer(...words, "--store", "notes");

    beforeAll(() => host.answer("store", "create", "notes", "--root"));

    it("a page joins by a link, writes and watches", async () => {
      tab = await open(await onNode("peer", "invite", "--page", site.url()));
      await run(
        tab,
        `notes = await lattice.join(lattice.takeInvite()); await notes.put("a", "1"); await notes.confirmed()`,
      );
      expect(await onNode("get", "a")).toBe("1");
      await run(
        tab,
        `seen = {}; (async () => { for await (const c of notes.watch()) seen[c.key] = c.value; })()`,
      );
      await onNode("put", "b", "2");
      await until(async () => expect(await run(tab, "return seen")).toEqual({ a: "1", b: "2" }));
      expect(await run(tab, "return notes.status()")).toMatchObject({ isOnline: true, warnings: [] });
    });

    it("a page keeps its writes while the node is away, and hands them over after a reload", async () => {
      await host.stop();
      await run(tab, `await notes.put("offline", "3")`);
      await tab.goto(`${site.url()}again`);
      expect(await run(tab, `notes = await lattice.open(); return notes.get("offline")`)).toBe("3");
      await host.start();
      await run(tab, `dispatchEvent(new Event("online")); await notes.confirmed()`);
      expect(await onNode("get", "offline")).toBe("3");
    });

    it("a second tab writes through the first, and takes over when that closes", async () => {
      const second = await open(site.url());
      await run(second, `notes = await lattice.open(); await notes.put("tab", "4")`);
      expect(await run(tab, `return notes.get("tab")`)).toBe("4");
      await tab.close();
      tab = second;
      await run(tab, `await notes.put("tab", await notes.get("tab") + "5"); await notes.confirmed()`);
      expect(await onNode("get", "tab")).toBe("45");
    });

    it("a page reads and writes files", async () => {
      const path = join(temporaryDirectory(), "photo");
      writeFileSync(path, randomBytes(1_500_000));
      await onNode("put", "photo.jpg", `@${path}`);
      await until(async () =>
        expect(await run(tab, `${HASH_OF} return hashOf(await notes.getFile("photo.jpg"))`)).toBe(
          hashOf(path),
        ),
      );
      const hash = await run(
        tab,
        `const blob = new Blob(Array.from({ length: 20 }, () => crypto.getRandomValues(new Uint8Array(65_000))));
        await notes.putFile("scan.bin", blob); await notes.confirmed(); return hashOf(blob)`,
      );
      await onNode("get", "scan.bin", "--output", `${path}2`);
      expect(hashOf(`${path}2`)).toBe(hash);
    });

    it("a page opens a child store of another type, and disposes of it", async () => {
      await host.answer("store", "create", "events", "--type", "core:logstore", "--parent", "notes");
      await run(
        tab,
        `events = await notes.child("events", { type: logstore });
        await events.client.append({ content: model.utf8("one") }); await events.confirmed();
        await events[Symbol.asyncDispose]()`,
      );
      expect(await host.answer("read", "--store", "events")).toContain("one");
      await expect(run(tab, "await events.client.count({})")).rejects.toThrow(/^closed/);
    });

    it("a page that may not store data says so", async () => {
      const sandboxed = await open(site.url() + SANDBOXED_PATH);
      await expect(run(sandboxed, `await lattice.join("${await onNode("peer", "invite")}")`)).rejects.toThrow(
        /^failed-precondition: .*allow the site to store data/,
      );
    });

    it("the page of the node signs in, follows a key and downloads a file", async () => {
      const page = await open(await host.answer("node", "link"));
      // WebKit's driver opens tabs in the background, and a hidden page follows no changes.
      await run(
        page,
        `Object.defineProperty(document, "visibilityState", { value: "visible" });
        return document.dispatchEvent(new Event("visibilitychange", { bubbles: true }))`,
      );
      // Each link with this name leads to a tab of the store.
      await click(page, "notes", "a");
      await click(page, "Data");
      await expectText(page, "Upload");
      await expectText(page, "scan.bin");
      await onNode("put", "live", "new");
      await expectText(page, "live");
      await click(page, "scan.bin");
      await click(page, "Download");
      const path = join(temporaryDirectory(), "scan");
      await onNode("get", "scan.bin", "--output", path);
      await until(() => expect(hashOf(join(home(), "scan.bin"))).toBe(hashOf(path)));
    });
  },
  [firefox, webkit],
);
