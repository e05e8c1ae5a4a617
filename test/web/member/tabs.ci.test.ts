/** Several tabs of one site are one member. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { crash, Profile } from "../profile.ts";
import { INSECURE_HOST, Site } from "../site.ts";

const FOLLOW = `followed = [];
  (async () => { for await (const { entry } of log.client.follow({ tail: 1000 }))
    if (entry) followed.push(new TextDecoder().decode(entry.content)); })();`;

/** Appends until `stop()`, which returns what was acknowledged, and what has an unknown outcome. */
const keepWriting = (name: string): string => `let isStopped = false; acknowledged = [];
  const unknown = [];
  const writing = (async () => { for (let n = 0; !isStopped; n++)
    await log.client.append({ content: model.utf8("${name}" + n) }).then(
      () => acknowledged.push("${name}" + n),
      (error) => { if (error.details.outcome !== "unknown") throw error; unknown.push("${name}" + n); }); })();
  stop = async () => { isStopped = true; await writing; await log.confirmed(); return { acknowledged, unknown }; };`;

describeInBrowser("tabs", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const browser = new Profile();

  describe.each([
    { store: "secure", host: "localhost", hasLocks: true },
    { store: "insecure", host: INSECURE_HOST, hasLocks: false },
  ])("on an origin that is $store", ({ store, host, hasLocks }) => {
    let invite = "";
    let leader: Page;

    async function openTab(): Promise<Page> {
      const page = await browser.open(site.url(host));
      await run(page, `log = await lattice.join("${invite}", { type: logstore }); ${FOLLOW}`);
      return page;
    }

    async function onNode(): Promise<string[]> {
      const { entries } = await node.json<{ entries: { content: string }[] }>("read", "--store", store);
      return entries.map(({ content }) => content);
    }

    async function writesMore(page: Page): Promise<void> {
      const count = await run<number>(page, "return acknowledged.length");
      await until(async () =>
        expect(await run(page, "return acknowledged.length")).toBeGreaterThan(count + 3),
      );
    }

    /** A new tab writes and watches while `end` happens to the leader, and then leads itself. */
    async function expectTakeover(name: string, end: (page: Page) => Promise<unknown>): Promise<void> {
      const next = await openTab();
      await run(next, keepWriting(name));
      await writesMore(next);
      await end(leader);
      await writesMore(next);
      const { acknowledged, unknown } = await run<Record<string, string[]>>(next, "return stop()");
      const all = await onNode();
      expect(new Set(all).size).toBe(all.length);
      expect(all.filter((text) => text.startsWith(name) && !unknown!.includes(text))).toEqual(acknowledged);
      expect(unknown!.length).toBeLessThanOrEqual(name === "orderly" ? 0 : 1);
      await until(async () => expect(await run(next, "return followed")).toEqual(all));
      leader = next;
    }

    it("joins in the first tab", async () => {
      await node.answer("store", "create", store, "--root", "--type", "core:logstore");
      invite = await node.answer("peer", "invite", "--store", store);
      leader = await openTab();
      expect(await run(leader, `return "locks" in navigator`)).toBe(hasLocks);
    });

    it("takes over when the leader closes its store", () =>
      expectTakeover("orderly", (page) => run(page, "await log.close()")));

    it("takes over when the leader's tab crashes", () => expectTakeover("crashed", crash));

    it("takes over from a leader that hangs, which follows when it wakes up", async () => {
      const sleeper = leader;
      const next = await openTab();
      const session = await sleeper.context().newCDPSession(sleeper);
      await session.send("Debugger.enable");
      const paused = new Promise((resolve) => session.once("Debugger.paused", resolve));
      await sleeper.evaluate("setTimeout(() => { debugger; })");
      await paused;
      await run(next, `await log.client.append({ content: model.utf8("meanwhile") }); await log.confirmed()`);
      await session.send("Debugger.disable");
      await run(sleeper, `await log.client.append({ content: model.utf8("awake") }); await log.confirmed()`);
      const all = await onNode();
      expect(all.slice(-2)).toEqual(["meanwhile", "awake"]);
      for (const page of [sleeper, next])
        await until(async () => expect(await run(page, "return followed")).toEqual(all));
    });

    it("has forked nothing", async () => {
      expect(await node.answer("store", "status", "--store", store)).toMatch(/^fork count +0$/m);
      expect(await node.json("store", "verify", "--store", store)).toMatchObject({ problems: [] });
      expect(browser.errors).toEqual([]);
    });
  });
});
