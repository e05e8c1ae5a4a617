/** Ben's browser, which is as old as a supported one can be, gets the notices that Ann's program sends. Each test continues from the previous one. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { defineApp, type Team } from "../../../packages/sdk/app/src/index.ts";
import { connectPushBrowser, type PushBrowser } from "../../harness/push-browser.ts";
import { startPushService, type PushService } from "../../harness/push-service.ts";
import { until } from "../../harness/until.ts";
import { agedFiles } from "../aged-files.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";
import { clubFiles, DATABASE } from "./club-site.ts";

const ENABLE = `team.push.enable({ fallback: "News in " + team.name })`;

/** All that the site has stored, as text. */
const STORED = `const all = [JSON.stringify(localStorage)];
  const answer = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const asText = (_, value) => (value instanceof Uint8Array ? new TextDecoder().decode(value) : value);
  for (const { name } of await indexedDB.databases()) {
    const database = await answer(indexedDB.open(name));
    for (const store of database.objectStoreNames)
      all.push(JSON.stringify(await answer(database.transaction(store).objectStore(store).getAll()), asText));
    database.close();
  }
  return all.join();`;

describeInBrowser("push", () => {
  let service: PushService;
  const keeper = new KeeperForPages(async () => {
    service = await startPushService();
    service.trustInThisProcess();
    return { push: { contact: "mailto:operator@example.org", hosts: [service.host] } };
  });
  const site = new Site(async () => agedFiles(await clubFiles()));
  const profile = new Profile({ isFull: true });
  const folder = mkdtempSync(join(tmpdir(), "lattice-push-"));
  const app = defineApp({ tables: {} }).on({ folder });
  const home = (): string => `${site.url()}club/`;
  let club: Team;
  let choir: Team;
  let browser: PushBrowser;
  let page: Page;

  beforeAll(async () => {
    club = await app.create({ name: "Club", token: keeper.token() });
    choir = await app.create({ name: "Choir", token: keeper.token() });
    for (const team of [club, choir]) await team.rename("Ann Archer");
    browser = await connectPushBrowser((await profile.open("about:blank")).context(), service);
  });
  afterAll(async () => {
    for (const team of [club, choir]) await team.close();
    await service.close();
    rmSync(folder, { recursive: true });
  });

  async function visit({ id }: Team): Promise<Page> {
    const opened = await profile.open(home());
    await run(opened, `team = await app.resume({ store: "${id}" })`);
    return opened;
  }

  async function joinAs(team: Team, name: string): Promise<void> {
    await run(page, `team = await app.join("${await team.invite()}"); await team.rename("${name}")`);
    await until(async () => (await team.members.ready()).some((member) => member.name === name));
  }

  const untilStatus = (tab: Page, status: object): Promise<void> =>
    until(async () => expect(await run(tab, "return team.push.status.ready()")).toMatchObject(status));
  const untilShown = (expected: object[]): Promise<void> =>
    until(async () => expect(await browser.shown()).toMatchObject(expected));

  it("loads no code for push until the app asks, and two tabs that enable at once get one subscription", async () => {
    page = await profile.open(home());
    await joinAs(club, "Ben");
    const loaded = `return performance.getEntriesByType("resource").map(({ name }) => name).join()`;
    expect(await run(page, loaded)).not.toMatch(/push/);
    await untilStatus(page, { state: "off" });
    expect(await run(page, loaded)).toMatch(/page-push/);

    const second = await visit(club);
    await Promise.all([page, second].map((tab) => run(tab, `await ${ENABLE}`)));
    for (const tab of [page, second]) await untilStatus(tab, { state: "on" });
    expect(browser.endpoints).toHaveLength(1);
    await second.close();
  });

  it("shows the sender and the text while the page is closed, a repeat once, and a click opens the link", async () => {
    await page.close();
    await club.notify(["Ben"], { title: "Training moved", body: "To Friday", url: "/events/7" });
    const url = `${home()}events/7?team=${club.id}`;
    await untilShown([{ title: "Ann Archer", body: "Training moved\nTo Friday", url }]);
    const [notice] = await browser.shown();

    await browser.deliver(service.received.at(-1)!.plain);
    // Only keepers can push to this subscription, so the app's handler must not get this.
    await browser.deliver("own");
    await until(async () =>
      expect((await browser.shown()).map(({ title }) => title).sort()).toEqual([
        "Ann Archer",
        "News in Club",
      ]),
    );
    page = (await browser.click(notice!))!;
    expect(page.url()).toBe(url);
    await untilShown([{ title: "News in Club" }]);
    await browser.dismissAll();
  });

  it("shows a link in the open page with its typing, and loads it if the app has no router", async () => {
    await run(page, `team = await app.resume()`);
    await untilStatus(page, { state: "on" });
    await page.fill("input", "half a sentence");
    const click = async (url: string): Promise<void> => {
      await club.notify(["Ben"], { title: url, url });
      await untilShown([{ body: url }]);
      expect(await browser.click((await browser.shown())[0]!)).toBeUndefined();
      await until(async () => expect(await page.textContent("main")).toBe(`/club${url}`));
    };
    await click("/events/8");
    expect(await page.inputValue("input")).toBe("half a sentence");
    await run(page, "hasNoRouter = true");
    await click("/events/9");
  });

  it("renews a lost subscription for a team that is not open", async () => {
    await joinAs(choir, "Ben");
    await run(page, `await ${ENABLE}`);
    await untilStatus(page, { state: "on" });
    expect(browser.endpoints).toHaveLength(1);

    await page.close();
    browser.dropSubscription();
    page = await visit(choir);
    await club.rename("Ann Baker");
    await until(async () => expect(await run(page, STORED)).toContain(`"Ann Baker"`));
    await until(() => browser.endpoints.length === 2);
    await run(page, `club = await app.resume({ store: "${club.id}" })`);
    await until(async () =>
      expect(await run(page, "return club.push.status.ready()")).toMatchObject({ state: "on" }),
    );
    await club.notify(["Ben"], { title: "Renewed" });
    await untilShown([{ title: "Ann Baker", body: "Renewed" }]);
  });

  it("forgets a team that has removed the person, and the other team goes on", async () => {
    await run(page, "await club.close()");
    await club.remove("Ben", { force: true });
    await untilShown([]);
    await until(() => browser.endpoints.length === 3);
    await untilStatus(page, { state: "on" });
    expect(await run(page, STORED)).not.toContain("News in Club");
    await choir.notify(["Ben"], { title: "Sing" });
    await untilShown([{ title: "Ann Baker", body: "Sing" }]);
  });

  it("stays on if it is enabled while it is being disabled", async () => {
    // Both calls wait for this lock, as they do while the browser is slow to list its notifications.
    const lock = JSON.stringify("lattice:push-owners");
    const untilWaiting = (count: number): Promise<true> =>
      until(() =>
        run<boolean>(
          page,
          `return (await navigator.locks.query()).pending.filter(({ name }) => name === ${lock}).length >= ${count}`,
        ),
      );
    await run(
      page,
      `await new Promise((held) => navigator.locks.request(${lock}, () => new Promise((end) => held(void (window.release = end)))))`,
    );
    await run(page, "window.disabling = team.push.disable()");
    await untilWaiting(1);
    await run(page, `window.enabling = ${ENABLE}`);
    await untilWaiting(2);
    await run(page, "release(); await Promise.all([disabling, enabling])");
    await choir.notify(["Ben"], { title: "Again" });
    await untilShown([{ body: "Again" }]);
  });

  it("unsubscribes with the last team, and shows a revoked permission", async () => {
    await run(page, "await team.push.disable()");
    expect([browser.endpoint, await run(page, "return team.push.status.ready()")]).toEqual([
      undefined,
      { state: "off", droppedCount: 0 },
    ]);
    await untilShown([]);
    await run(page, `await ${ENABLE}`);
    await page.context().clearPermissions();
    await page.context().grantPermissions([]);
    await untilStatus(page, { state: "unavailable", reason: "denied" });
    expect(await failure(page, ENABLE)).toMatch(/^permission-denied: notifications are not allowed/);
    await page.context().grantPermissions(["notifications"]);
    await untilStatus(page, { state: "on" });
  });

  it("changes nothing at a refused sign-out, and leaves nothing after a forced one", async () => {
    await choir.notify(["Ben"], { title: "Secret" });
    await untilShown([{ body: "Secret" }]);
    const { endpoint } = browser;
    const phrase = `await team.setPhrase(await app.newPhrase())`;
    await keeper.stop();
    await run(page, phrase);
    expect(await failure(page, "team.signOut()")).toMatch(/^failed-precondition/);
    expect([browser.endpoint, (await browser.shown()).length]).toEqual([endpoint, 1]);
    expect(await run(page, STORED)).toContain(endpoint);

    await run(page, "localStorage.clear(); await team.signOut({ force: true })");
    await until(() => browser.endpoint === undefined);
    await untilShown([]);
    await until(async () =>
      expect(await run(page, STORED)).not.toMatch(/Archer|Baker|Secret|vapid|https:|lattice:push|News in/),
    );
    await keeper.start();
  });

  it("leaves a subscription of the app to its handlers, also after a sign-out", async () => {
    await joinAs(choir, "Dan");
    await run(page, `await ${ENABLE}`);
    await untilStatus(page, { state: "on" });
    await choir.notify(["Dan"], { title: "Secret" });
    await untilShown([{ body: "Secret" }]);
    await run(
      page,
      `const { pushManager } = await navigator.serviceWorker.ready;
      const { publicKey } = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, ["sign"]);
      const applicationServerKey = new Uint8Array(await crypto.subtle.exportKey("raw", publicKey));
      // The lock keeps the page's rounds from replacing the app's subscription.
      await navigator.locks.request("lattice:push:${home()}", async () => {
        await (await pushManager.getSubscription()).unsubscribe();
        await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey });
        await team.signOut({ force: true });
      });`,
    );
    await untilShown([]);
    expect(browser.endpoint).toBeDefined();
    await browser.deliver("own");
    await untilShown([{ title: "The app's own" }]);
    expect(await browser.click({ tag: "own" })).toBeUndefined();
    await browser.dismissAll();
  });

  it.each([
    ["Eve", "withAccount().account.signOut({ force: true })"],
    ["Fay", `signOut({ database: "${DATABASE}", force: true })`],
  ])("leaves nothing of %s after %s", async (name, signOut) => {
    await joinAs(choir, name);
    await run(page, `await ${ENABLE}`);
    await untilStatus(page, { state: "on" });
    await choir.notify([name], { title: "Secret" });
    await untilShown([{ body: "Secret" }]);
    await run(page, `await ${signOut}`);
    await untilShown([]);
    await until(() => browser.endpoint === undefined);
    await until(async () => expect(await run(page, STORED)).not.toMatch(/vapid|https:|News in/));
    expect(profile.errors).toEqual([]);
  });
});
