/** Pages of the releases beside today's. Release 0.2 is the first with pages. Each test continues from the previous one. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { expectVerified, IN_PROCESS, newNode, releasedPages, sharedNode } from "../harness/daemons/index.ts";
import { isBefore, releasesFrom, sampleOf, type Release } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";
import { describeInBrowser } from "../web/browser.ts";
import { failure, run } from "../web/in-tab.ts";
import { KeeperForPages } from "../web/keeper-for-pages.ts";
import { appPage, memberPage, type PageFiles } from "../web/page-files.ts";
import { Profile } from "../web/profile.ts";
import { Site } from "../web/site.ts";

const APP = join(import.meta.dirname, "app.program.ts");
const ENTRIES = `Object.fromEntries(await Array.fromAsync(notes.entries({ prefix: "k" })))`;
const PHOTO = `new Blob(["photo ".repeat(200_000)])`;

const bundledApps = new Map<Release | "today", Promise<PageFiles>>();

/** Bundles each app once. */
function appOf(build: Release | "today"): Promise<PageFiles> {
  const files = bundledApps.get(build) ?? appPage(APP, build === "today" ? undefined : build);
  bundledApps.set(build, files);
  return files;
}

// Release 0.2 has an older database, and no worker.
describe.each(sampleOf(releasesFrom("0.2"), ["0.2"]))("beside release %s", (release) => {
  describeInBrowser("a site that is updated", () => {
    const node = sharedNode({ flags: ["--browsers"] });
    const site = new Site();
    const browser = new Profile({ canGoOffline: true });
    let page: Page;

    async function deploy(code: "released" | "today's"): Promise<void> {
      // Open tabs load parts of their code later, so the old parts stay.
      const files = await memberPage(code === "released" ? releasedPages(release) : undefined);
      site.files = new Map([...site.files, ...files]);
    }

    async function openTab(code: "released" | "today's"): Promise<Page> {
      await deploy(code);
      const opened = await browser.open(site.url());
      expect(await run(opened, `return "signOut" in lattice`)).toBe(code === "today's" || release !== "0.2");
      return opened;
    }

    it("opens what the released page has left in IndexedDB, and hands over its last writes", async () => {
      await node.answer("store", "create", "notes", "--root");
      await node.answer("store", "create", "events", "--type", "core:logstore", "--parent", "notes");
      const invite = await node.answer("peer", "invite", "--store", "notes");
      page = await openTab("released");
      await run(
        page,
        `notes = await lattice.join("${invite}", { name: "ann" }); events = await notes.child("events", { type: logstore });
        await notes.put("k1", "synced"); await notes.confirmed()`,
      );
      await node.stop();
      const key = await run(
        page,
        `await notes.put("k2", "offline"); await notes.putFile("photo", ${PHOTO});
        await events.client.append({ content: model.utf8("offline") }); return lattice.publicKey()`,
      );
      await browser.kill();

      page = await openTab("today's");
      const found = await run(
        page,
        `notes = await lattice.join("${invite}", { types: [logstore] }); events = await notes.child("events", { type: logstore });
        return { key: await lattice.publicKey(), entries: ${ENTRIES}, events: Number((await events.client.count({})).count),
          hasPhoto: await (await notes.getFile("photo")).text() === await ${PHOTO}.text(), ...await notes.status() }`,
      );
      expect(found).toMatchObject({
        key,
        entries: { k1: "synced", k2: "offline" },
        events: 1,
        hasPhoto: true,
      });
      expect(found).toMatchObject({ unconfirmedFileCount: 1, warnings: [] });
      await node.start();
      await run(page, `dispatchEvent(new Event("online")); await notes.confirmed()`);
      expect(await node.answer("get", "k2", "--store", "notes")).toBe("offline");
      expect(await node.answer("get", "photo", "--store", "notes")).toBe("photo ".repeat(200_000).trim());
      expect(await node.answer("read", "--store", "events")).toContain("offline");
    });

    it("is one member with a tab that has not reloaded, whichever leads", async () => {
      const old = await openTab("released");
      await run(old, `notes = await lattice.open(); await notes.put("k3", "old follows")`);
      await page.close();
      await run(old, `await notes.get("k3")`);
      page = await openTab("today's");
      await run(
        page,
        `notes = await lattice.open(); await notes.put("k4", "old leads"); await notes.confirmed()`,
      );
      for (const tab of [old, page])
        expect(await run(tab, `return ${ENTRIES}`)).toMatchObject({ k3: "old follows", k4: "old leads" });
      const laterCalls = [
        "notes.members()",
        "notes.watchHoldings().next()",
        `notes.child("docs", { create: true })`,
      ];
      for (const call of release === "0.2" ? laterCalls : [])
        expect(await failure(page, call)).toMatch(/^unimplemented: .*reload all tabs/);
      expect(await node.answer("store", "status", "--store", "notes")).toMatch(/^fork count +0$/m);
      expect(browser.errors).toEqual([]);
    });

    it("opens a large store of the released page", async () => {
      const invite = await node.answer("peer", "invite", "--store", "notes");
      // A worker saves large tables in another form than the main thread.
      const worker =
        release === "0.2" ? "" : `worker: () => new Worker("/worker.program.js", { type: "module" })`;
      const database = `{ database: "large", ${worker} }`;
      const large = `"large ".repeat(60_000)`;
      const tab = await openTab("released");
      await run(tab, `notes = await lattice.join("${invite}", ${database})`);
      await node.stop();
      const key = await run(tab, `await notes.put("large", ${large}); return lattice.publicKey(${database})`);
      const reopen = `notes = await lattice.open(undefined, ${database})`;
      const found = `return [await lattice.publicKey(${database}), await notes.get("large") === ${large}]`;

      await deploy("today's");
      await tab.reload();
      expect(await run(tab, `${reopen}; await notes.put("converted", "yes"); ${found}`)).toEqual([key, true]);
      if (release === "0.2") {
        // The store has been converted, so a site that goes back must not open it.
        await deploy("released");
        await tab.reload();
        expect(await failure(tab, `lattice.open(undefined, ${database})`)).toMatch(
          /^failed-precondition: cannot open the database "large".*version/,
        );
        await deploy("today's");
      }
      await tab.reload();
      await node.start();
      expect(await run(tab, `${reopen}; await notes.confirmed(); ${found}`)).toEqual([key, true]);
      expect(await node.answer("get", "converted", "--store", "notes")).toBe("yes");
      await tab.close();
    });

    it("joins a node of that release, and reaches one of 0.1 through it", async () => {
      const second = newNode({ release, hasTodaysCommands: release !== "0.2" });
      const first = newNode({ release: "0.1" });
      await Promise.all([second.start("--browsers"), first.start()]);
      await second.answer("store", "create", "old", "--root");
      await second.admit(first);
      await first.answer("put", "k1", "first");
      await run(
        page,
        `notes = await lattice.join("${await second.answer("peer", "invite")}", { database: "other" });
        await notes.put("k2", "page"); await notes.confirmed()`,
      );
      await until(async () =>
        expect(await run(page, `return ${ENTRIES}`)).toEqual({ k1: "first", k2: "page" }),
      );
      await until(async () => expect(await first.answer("get", "k2")).toBe("page"));
      await expectVerified(second);

      await run(
        page,
        `notes = await lattice.join("${await second.answer("peer", "invite", "--role", "admin")}", { database: "admin" });
        docs = await notes.child("docs", { create: true }); await docs.put("k3", "derived"); await notes.confirmed()`,
      );
      for (const each of [second, first])
        await until(async () => expect(await each.answer("get", "k3", "--store", "docs")).toBe("derived"));
      await run(
        page,
        `await lattice.join(await notes.invite({ page: location.href }), { database: "invited" })`,
      );
    });
  });
});

// Release 0.3 has no accounts, and tables of schema 1.
describe.each(sampleOf(releasesFrom("0.3"), ["0.3"]))("beside release %s", (release) => {
  describeInBrowser("an app that is updated", () => {
    const ISSUES = `return Promise.all((await team.tables.issues.list()).map(async ({ id, title, labels, description, scan }) => {
      const text = await description.open();
      const found = { id, title, labels, text: text.doc.getText("text").toString(), hasPhoto: await (await scan?.blob())?.text() === await ${PHOTO}.text() };
      await text.close();
      return found;
    }))`;
    const LONG_TITLE = "long ".repeat(10_000);
    const ALL = [
      { id: "1", title: "synced", labels: ["bug", "late"], text: "before and after", hasPhoto: true },
      ...Array.from({ length: 6 }, (_, at) => ({
        id: `long${at}`,
        title: LONG_TITLE,
        labels: [],
        text: "",
        hasPhoto: false,
      })),
      { id: "2", title: "offline", labels: [], text: "", hasPhoto: true },
    ];
    // Each origin is a member of its own.
    const annSite = new Site(() => appOf(release));
    const benSite = new Site(() => annSite.files);
    const keeper = new KeeperForPages();
    const node = sharedNode(IN_PROCESS);
    const browser = new Profile();
    let ann: Page;
    let ben: Page;

    it("opens the encrypted tables with a window that the released app has left in IndexedDB", async () => {
      ann = await browser.open(annSite.url());
      await run(
        ann,
        `team = await app.create({ name: "Acme", token: "${keeper.token()}" }); ({ issues } = team.tables);
        write = async (words) => {
          const text = await (await issues.get("1")).description.open();
          text.doc.getText("text").insert(text.doc.getText("text").length, words);
          await text.close();
        };
        await team.rename("Ann");
        await issues.insert({ id: "1", title: "synced", labels: ["bug"], scan: await team.upload(${PHOTO}) });
        for (let at = 0; at < 6; at++) await issues.insert({ id: "long" + at, title: "${LONG_TITLE}" });
        await write("before"); await team.confirmed();
        await team.tablesStore.erase(); await team.confirmed()`,
      );
      await keeper.stop();
      await run(
        ann,
        `await issues.insert({ id: "2", title: "offline", scan: await team.upload(${PHOTO}) });
        await issues.update("1", { labels: { add: ["late"] } }); await write(" and after"); await team.flush()`,
      );
      const describeTeam = `return { id: team.id, isEncrypted: team.isEncrypted, tables: team.tablesStore.name,
        me: (await team.me.ready()).name }`;
      const before = await run(ann, describeTeam);
      expect(before).toMatchObject({ isEncrypted: true, tables: "app-tables", me: "Ann" });
      await browser.kill();

      annSite.files = await appOf("today");
      ann = await browser.open(annSite.url());
      expect(await run(ann, `team = await app.resume(); ${describeTeam}`)).toEqual(before);
      expect(await run(ann, ISSUES)).toEqual(ALL);
      expect(await run(ann, "return team.status.ready()")).toMatchObject({ isSaved: false, warnings: [] });
    });

    it("hands over its last writes, makes a checkpoint, and syncs with a node and with the released app", async () => {
      await keeper.start();
      await run(ann, `dispatchEvent(new Event("online")); await team.confirmed()`);
      await run(ann, "await team.tablesStore.erase(); await team.confirmed()");
      await node.answer("join", (await run<string>(ann, "return team.invite()")).split("#")[1]!);
      const onNode = (...words: string[]): Promise<string> => node.answer(...words, "--store", "app-tables");
      await until(async () => expect(await onNode("get", "issues", "2")).toContain("offline"));

      const link = await run<string>(ann, "return team.invite()");
      ben = await browser.open(link.replace(annSite.url(), benSite.url()));
      await run(ben, "team = await app.start()");
      await until(async () => expect(await run(ben, ISSUES)).toEqual(ALL));
      await run(ben, `await team.tables.issues.update("1", { title: "from Ben" })`);
      await onNode("update", "issues", "2", "title=from the node");
      const titles = `return Promise.all(["1", "2"].map(async (id) => (await team.tables.issues.get(id)).title))`;
      for (const page of [ann, ben])
        await until(async () => expect(await run(page, titles)).toEqual(["from Ben", "from the node"]));
      await until(async () => expect(await onNode("get", "issues", "1")).toContain("from Ben"));
      expect(browser.errors).toEqual([]);
    });

    it("changes members for a tab that has not reloaded, and through one", async () => {
      const CHANGES = `team = await app.resume(); await team.invite(); await team.addDevice();
        const other = (await team.members.ready()).find(({ isMe }) => !isMe);
        await team.setRole(other, "admin"); await team.setRole(other, "writer");
        return (await team.store.keepers()).map(({ isOnline }) => isOnline)`;
      const OPERATION = "team.store.operations.listKeepers()";
      const openTab = async (files: PageFiles): Promise<Page> => {
        annSite.files = new Map([...annSite.files, ...files]);
        return await browser.open(annSite.url());
      };
      expect(await run(ann, `return ${OPERATION}`)).toMatchObject({ keepers: [{ live: true }] });
      const old = await openTab(await appOf(release));
      expect(await run(old, CHANGES)).toEqual([true]);
      await ann.close();
      await until(async () =>
        expect(await run(old, "return await team.store.keepers()")).toMatchObject([{ isOnline: true }]),
      );
      ann = await openTab(await appOf("today"));
      expect(await run(ann, CHANGES)).toEqual([true]);
      if (isBefore(release, "0.5"))
        expect(await failure(ann, OPERATION)).toMatch(/^unimplemented: .*reload all tabs/);
      else expect(await run(ann, `return ${OPERATION}`)).toMatchObject({ keepers: [{ live: true }] });
    });

    // From release 0.5 on, such a page reads the snapshot in place.
    it("opens, with nobody else online, the tables of a released page that has joined after a checkpoint", async () => {
      const before = await run(ben, `await team.flush(); ${ISSUES}`);
      await Promise.all([browser.kill(), node.stop(), keeper.stop()]);
      benSite.files = await appOf("today");
      ben = await browser.open(benSite.url());
      expect(await run(ben, `team = await app.resume(); ${ISSUES}`)).toEqual(before);
      expect(before).toHaveLength(ALL.length);
    });
  });
});
