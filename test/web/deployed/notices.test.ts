/**
 * Members of the deployed starter give each other tasks. The keeper is a process, and posts to a stand-in for the push
 * service. Each test continues from the previous one. `LATTICE_WEB_PICTURES=FOLDER` saves the screens.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { freePorts } from "../../../packages/proof/testkit/src/clusters/free-ports.ts";
import { versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { connectPushBrowser, type PushBrowser } from "../../harness/push-browser.ts";
import { startPushService, type PushService } from "../../harness/push-service.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { until } from "../../harness/until.ts";
import { Browser, type WatchedPage } from "../browser.ts";
import { DUMP_STORAGE } from "../dump-storage.ts";
import { run } from "../in-tab.ts";
import { check, PHONE, type User } from "../tracker/check-screen.ts";
import { StarterUser } from "../tracker/starter-user.ts";
import { Deployment } from "./deployment.ts";

/** Only notices have this text. Their body is a task's title, which every member can read. */
const TITLE = "A task for you";
const OFFER = "Get notifications";
const IPHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) Version/18.4 Mobile Safari/604.1";

/** An iPhone has push only in an installed app. */
const AS_SAFARI_TAB = `delete window.PushManager; delete window.Notification;
  Object.defineProperties(navigator, { standalone: { value: false }, maxTouchPoints: { value: 5 } })`;
/** A toast stays while the page is hidden, so it waits for a slow test. */
const KEEP_TOASTS = `Object.defineProperty(document, "hidden", { value: true, configurable: true })`;
const RECORD_TOASTS = `window.toasts = new Set();
  new MutationObserver(() => document.querySelectorAll(".lattice-arrived p").forEach((body) => toasts.add(body.textContent)))
    .observe(document.body, { childList: true, subtree: true })`;
const HAS_OFFLINE_COPY = `return !!navigator.serviceWorker.controller && !!(await caches.match("/index.html"))`;
/** The starter asks for the offer when its notice is on the disk, which loads the offer's code. */
const HAS_NOTIFIED = `return performance.getEntriesByType("resource").some(({ name }) => name.includes("push-offer"))`;

describe.skipIf(versionOf("caddy", "version") === undefined)("notices behind Caddy", () => {
  const keeperDirectory = suiteDirectory();
  let service: PushService;
  let keeper: KeeperDaemon;
  const site = new Deployment(["ann", "ben", "cara"], (address) => {
    const place = { dataDirectory: keeperDirectory, port: 0 };
    beforeAll(async () => {
      service = await startPushService();
      // A keeper takes the next port too.
      place.port = (await freePorts(2))[0]!;
      keeper = new KeeperDaemon({
        directory: keeperDirectory,
        hasBrowsers: true,
        env: { NODE_EXTRA_CA_CERTS: service.caFile },
        flags: [
          `--browser-port=${place.port}`,
          `--announce=${await address()}`,
          "--trust-proxy=127.0.0.1",
          "--push-contact=mailto:ops@example.org",
          `--push-host=${service.host}`,
        ],
      });
      await keeper.start();
    });
    afterAll(async () => {
      await keeper.stop();
      await service.close();
    });
    return place;
  });
  const options = {
    flags: ["--ignore-certificate-errors"],
    reducedMotion: "reduce",
    viewport: PHONE,
  } as const;
  // The headless shell has no notifications.
  const browsers = {
    ann: new Browser({ ...options, isLean: false }),
    ben: new Browser({ ...options, isLean: false }),
    cara: new Browser({ ...options, userAgent: IPHONE }),
  };
  let ann: User;
  let ben: User;
  let cara: User;
  let anns: PushBrowser;
  let bens: PushBrowser;

  afterEach(() => expect([...site.violations, ...service.refusals]).toEqual([]));

  const userOf = (watched: WatchedPage): User => Object.assign(new StarterUser(watched.page), { watched });
  const requestCountFor = (endpoint: string): number =>
    service.requests.filter((path) => endpoint.endsWith(path)).length;

  /** Adds a task, and gives it to a person. */
  async function give(user: User, task: string, to: string): Promise<void> {
    const { page } = user.watched;
    await user.addTask(task);
    await page.getByRole("link", { name: `Open ${task}` }).click();
    await page.getByLabel("Given to").selectOption({ label: to });
    await page.goBack();
  }

  /** Waits for exactly this notification, and closes it. */
  async function gets(browser: PushBrowser, from: string, task: string): Promise<void> {
    await until(async () =>
      expect(await browser.shown()).toMatchObject([{ title: from, body: `${TITLE}\n${task}` }]),
    );
    await browser.dismissAll();
  }

  function hasHadToasts(user: User, ...tasks: string[]): Promise<void> {
    return until(async () => expect(await run(user.tab, "return [...toasts]")).toEqual(tasks));
  }

  async function turnOn(user: User): Promise<void> {
    await user.open("Teams", "Notifications", "Turn on");
    await user.sees("Notifications are on");
    await user.closeDialogs();
  }

  it("three people join, and none is offered anything yet", async () => {
    ann = userOf(await browsers.ann.open());
    ben = userOf(await browsers.ben.open());
    cara = userOf(await browsers.cara.open());
    anns = await connectPushBrowser(ann.watched.page.context(), service);
    bens = await connectPushBrowser(ben.watched.page.context(), service);
    await cara.watched.page.addInitScript(AS_SAFARI_TAB);
    await ann.tab.goto(site.url("ann"));
    await ann.createTeam("Flat", "Ann");
    const invite = await ann.invite();
    await Promise.all([ben.tab.goto(site.url("ben", invite)), cara.tab.goto(site.url("cara", invite))]);
    await Promise.all([ben.join("Ben"), cara.join("Cara")]);
    await ann.hasMembers("Ann", "Ben", "Cara");
    await run(cara.tab, RECORD_TOASTS);
    for (const user of [ann, ben, cara]) await user.seesNo(OFFER);
  });

  it("an open page shows a toast, whose click opens the task", async () => {
    await run(ben.tab, KEEP_TOASTS);
    await give(ann, "Buy milk", "Ben");
    await ben.sees(OFFER);
    await check(ben, TITLE);
    const toast = ben.watched.page.getByRole("alert").filter({ hasText: TITLE });
    expect(await toast.innerText()).toMatch(/Ann\s+A task for you\s+Buy milk/);
    await toast.click();
    await ben.sees("Added by Ann");
    await ben.seesNo(TITLE);
    await run(ben.tab, "delete document.hidden");
  });

  it("Ben accepts the offer, and only that subscribes", async () => {
    await check(ben, OFFER);
    expect(bens.endpoints).toEqual([]);
    await ben.click("Turn on");
    await ben.seesNo(OFFER);
    await ben.open("Teams", "Notifications");
    await check(ben, "Notifications are on for Flat");
    expect(bens.endpoints).toHaveLength(1);
    await ben.watched.page.goBack();
  });

  it("Ann declines the offer, which then stays away, and turns them on and off herself", async () => {
    await ann.sees(OFFER);
    await ann.click("Not now");
    await ann.tab.goto(site.url("ann"));
    await ann.isIn("Flat");
    await run(ann.tab, RECORD_TOASTS);
    await give(ben, "Pay rent", "Ann");
    await hasHadToasts(ann, "Pay rent");
    await ann.open("Teams", "Notifications");
    await check(ann, "Notifications are off for Flat");
    await ann.seesNo(OFFER);
    await turnOn(ann);
    await ann.open("Teams", "Notifications", "Turn off");
    await ann.sees("Notifications are off for Flat");
    await turnOn(ann);
  });

  it("a closed page gets a notification with the sender's name, whose click opens the task", async () => {
    await ben.tab.close();
    await give(ann, "Fix the heron lamp", "Ben");
    await until(async () =>
      expect(await bens.shown()).toMatchObject([{ title: "Ann", body: `${TITLE}\nFix the heron lamp` }]),
    );
    const page = (await bens.click((await bens.shown())[0]!))!;
    await page.getByRole("heading", { name: "Fix the heron lamp" }).waitFor();
    await page.close();
  });

  it("a notice that was written offline arrives", async () => {
    await site.stop();
    await ann.sees("Offline");
    await give(ann, "Water the roses", "Ben");
    await site.start();
    await gets(bens, "Ann", "Water the roses");
  });

  it("a notice arrives although the keeper was killed while it posted that", async () => {
    const before = requestCountFor(bens.endpoint!);
    service.answerWith("hang");
    await give(ann, "Sweep the yard", "Ben");
    await until(() => requestCountFor(bens.endpoint!) > before);
    await keeper.kill();
    service.answerWith(201);
    await keeper.start();
    await gets(bens, "Ann", "Sweep the yard");
    expect(requestCountFor(bens.endpoint!)).toBeGreaterThanOrEqual(before + 2);
  });

  it("a third member sees only her own notice, and learns what an iPhone needs", async () => {
    await give(ann, "Feed the cat", "Cara");
    await cara.sees(OFFER);
    await hasHadToasts(cara, "Feed the cat");
    await check(cara, "Add to Home Screen");
    // Nobody has closed the toast.
    await cara.seesNo(TITLE);
  });

  it("the text is not on the keeper's disk, at the push service, or in the third member's storage", async () => {
    const files = globSync("**", { cwd: keeperDirectory, withFileTypes: true }).filter((each) =>
      each.isFile(),
    );
    const disk = Buffer.concat(files.map(({ parentPath, name }) => readFileSync(join(parentPath, name))));
    const pushes = service.received.flatMap(({ body, headers, plain }) => {
      const { notification } = JSON.parse(plain) as { notification: { data: { lattice: string } } };
      return [body, JSON.stringify(headers), plain, Buffer.from(notification.data.lattice, "base64url")];
    });
    // These finds show that the searches can find a text.
    expect(disk.includes(bens.endpoint!)).toBe(true);
    expect(pushes.join()).toContain("You have a new notification");
    for (const place of [disk, ...pushes])
      expect([TITLE, "heron lamp"].filter((text) => place.includes(text))).toEqual([]);
    const stored = await run<string>(cara.tab, DUMP_STORAGE);
    expect([stored.includes("heron lamp"), stored.includes(TITLE)]).toEqual([true, false]);
  });

  /** Cara gives a task away while she is offline. Her notice reaches the keeper only after `leave`. */
  async function expectNoPushAfter(name: string, leave: () => Promise<void>): Promise<void> {
    const endpoint = bens.endpoint!;
    const requestCount = requestCountFor(endpoint);
    await until(() => run<boolean>(cara.tab, HAS_OFFLINE_COPY));
    await site.stop();
    await cara.tab.goto(site.url("cara"));
    await give(cara, `Call ${name}`, name);
    await until(() => run<boolean>(cara.tab, HAS_NOTIFIED));
    await cara.tab.goto("about:blank");
    await site.start();
    await leave();

    // Her next notice reaches Ann, so the keeper has dealt with the one before.
    await ann.tab.goto("about:blank");
    await cara.tab.goto(site.url("cara"));
    await give(cara, `Replace ${name}`, "Ann");
    await gets(anns, "Cara", `Replace ${name}`);
    expect(requestCountFor(endpoint)).toBe(requestCount);
    expect(await bens.shown()).toEqual([]);
  }

  it("after Ben's sign-out, his browser gets nothing", async () => {
    await expectNoPushAfter("Ben", async () => {
      ben = userOf(await browsers.ben.open());
      await ben.tab.goto(site.url("ben"));
      await ben.saveWords();
      await ben.open("Account", "Sign out", "Sign out");
      await ben.sees("Create a team, or open an invite link");
    });
    expect(bens.endpoint).toBeUndefined();
  });

  it("Dan uses that browser next, and gets notifications until he is removed", async () => {
    const dan = ben;
    await ann.tab.goto(site.url("ann"));
    await dan.tab.goto(site.url("ben", await ann.invite()));
    await dan.join("Dan");
    await turnOn(dan);
    await dan.tab.close();
    await give(cara, "Paint the door", "Dan");
    await gets(bens, "Cara", "Paint the door");

    await expectNoPushAfter("Dan", async () => {
      await ann.tab.goto(site.url("ann"));
      await ann.open("Members", "Dan", "Remove from the team", "Remove Dan");
      await ann.sees("No longer in the team");
      // It ends with the status "Saved", so the keeper has the removal.
      await ann.saveWords();
    });
  });
});
