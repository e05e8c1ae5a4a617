/**
 * The starter as its README deploys it, behind Caddy. The keeper is a process, and posts to a stand-in for the push
 * service. Each test continues from the previous one. `LATTICE_WEB_PICTURES=FOLDER` saves the screens.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { freePorts } from "../../../packages/proof/testkit/src/clusters/free-ports.ts";
import { versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { connectPushBrowser, type PushBrowser } from "../../harness/push-browser.ts";
import { startPushService, type PushService } from "../../harness/push-service.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { until } from "../../harness/until.ts";
import { Browser, type WatchedPage } from "../browser.ts";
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
const HAS_OFFLINE_COPY = `return !!navigator.serviceWorker.controller && !!(await caches.match("/index.html"))`;

describe.skipIf(versionOf("caddy", "version") === undefined)("behind Caddy", () => {
  const keeperDirectory = suiteDirectory();
  let service: PushService;
  let keeper: KeeperDaemon;
  const site = new Deployment(["ann", "ben"], (address) => {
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
    ann: new Browser({ ...options, userAgent: IPHONE }),
    ben: new Browser({ ...options, isLean: false }),
  };
  let ann: User;
  let ben: User;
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

  it("assets are compressed, and browsers keep them", async () => {
    const files = globSync("assets/{index,member}-*", { cwd: site.dist });
    expect(files.length).toBeGreaterThanOrEqual(3);
    for (const file of files) {
      const { headers, body } = await site.ask(`/${file}`, {
        headers: { "accept-encoding": "gzip, br, zstd" },
      });
      expect(gunzipSync(body).equals(readFileSync(join(site.dist, file)))).toBe(true);
      expect(headers["cache-control"]).toBe("max-age=31536000, immutable");
      // A worker has the policy of its own script.
      expect(headers["content-security-policy"]).toContain("default-src 'self';");
    }
  });

  it.each([
    ["/", "index.html"],
    ["/boards/7/", "index.html"],
    ["/people/ann.lee?tab=2", "index.html"],
    ["/service-worker.js", "service-worker.js"],
  ])("%s is %s, and browsers ask for it each time", async (path, file) => {
    const { status, headers, body } = await site.ask(path);
    expect([status, headers["cache-control"]]).toEqual([200, "no-cache"]);
    expect(String(body)).toBe(readFileSync(join(site.dist, file), "utf8"));
    expect(headers["content-security-policy"]).not.toMatch(/unsafe|\*/);
  });

  it.each(["/assets/index-00000000.js", "/api/missing"])(
    "%s is a 404, which browsers do not keep",
    async (path) => {
      const { status, headers } = await site.ask(path);
      expect([status, headers["cache-control"]]).toEqual([404, undefined]);
    },
  );

  it("a visitor gets ten tokens, whatever address they claim", async () => {
    const statuses = [];
    for (let at = 0; at < 11; at++) {
      const headers = { "x-forwarded-for": `192.0.2.${at}` };
      // The browsers below have another address, and still get tokens.
      statuses.push(
        (await site.ask("/api/token", { method: "POST", headers, localAddress: "127.0.0.2", family: 4 }))
          .status,
      );
    }
    expect(statuses).toEqual([...Array<number>(10).fill(200), 429]);
  });

  it("two people join, and neither is offered anything yet", async () => {
    ann = userOf(await browsers.ann.open());
    ben = userOf(await browsers.ben.open());
    bens = await connectPushBrowser(ben.watched.page.context(), service);
    await ann.watched.page.addInitScript(AS_SAFARI_TAB);

    await ann.tab.goto(site.url("ann"));
    await ann.createTeam("Flat", "Ann");
    await ben.tab.goto(site.url("ben", await ann.invite()));
    await ben.join("Ben");
    await ann.hasMembers("Ann", "Ben");
    for (const user of [ann, ben]) await user.seesNo(OFFER);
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

  it("Ben turns them off and on again", async () => {
    await ben.open("Teams", "Notifications", "Turn off");
    await check(ben, "Notifications are off for Flat");
    await ben.click("Turn on");
    await ben.sees("Notifications are on");
  });

  it("Ann learns what an iPhone needs, and declines the offer", async () => {
    await ann.sees(OFFER);
    await check(ann, "Add to Home Screen");
    await ann.click("Not now");
    await ann.seesNo(OFFER);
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

  it("a notice arrives although the keeper was killed while it posted that", async () => {
    const before = requestCountFor(bens.endpoint!);
    service.answerWith("hang");
    await give(ann, "Sweep the yard", "Ben");
    await until(() => requestCountFor(bens.endpoint!) > before);
    await keeper.kill();
    service.answerWith(201);
    await keeper.start();
    await until(async () =>
      expect(await bens.shown()).toMatchObject([{ title: "Ann", body: `${TITLE}\nSweep the yard` }]),
    );
    expect(requestCountFor(bens.endpoint!)).toBeGreaterThanOrEqual(before + 2);
  });

  it("the text is not on the keeper's disk, or at the push service", async () => {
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
  });

  it("the browser refuses an inline script, and reports it", async () => {
    const script = `Object.assign(document.createElement("script"), { text: "window.hasRun = true" })`;
    expect(await run(ann.tab, `document.head.append(${script}); return "hasRun" in window`)).toBe(false);
    await until(() => site.violations.length > 0);
    expect(site.violations.splice(0)).toEqual([expect.stringMatching(/^script-src\S* inline/)]);
  });

  it("any route opens the app, also while the host is down", async () => {
    await until(() => run<boolean>(ann.tab, HAS_OFFLINE_COPY));
    await site.stop();
    await ann.tab.goto(site.url("ann", "/boards/8/cards?open=1"));
    await ann.hasTasks("Sweep the yard", "Fix the heron lamp", "Buy milk");
    await ann.hasMembers("Ann", "Ben");
  });
});
