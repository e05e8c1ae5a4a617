/**
 * Visits the main screens of the starter, with passkeys. Each test continues from the previous one.
 * `LATTICE_WEB_PICTURES=FOLDER` saves them all, and `starter.png` for the docs.
 */
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { builtStarter } from "./built-starter.ts";
import { until } from "../../harness/until.ts";
import { addAuthenticator } from "../authenticator.ts";
import { Browser, describeInBrowser, pictures } from "../browser.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { Site } from "../site.ts";
import { check, DESKTOP, PHONE, type User } from "./check-screen.ts";
import { StarterUser } from "./starter-user.ts";

const IPHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) Version/18.4 Mobile Safari/604.1";
const TASKS = [
  "Book the van for Saturday",
  "Order twenty boxes",
  "Paint the kitchen",
  "Hand back the old keys to the caretaker before noon on Sunday",
];

describeInBrowser("the screens of the starter", () => {
  // Each origin is a device of its own, and a passkey works on all ports of its host.
  const sites = {
    ann: new Site(builtStarter),
    ben: new Site(builtStarter),
    empty: new Site(builtStarter),
    shared: new Site(builtStarter),
  };
  const keeper = new KeeperForPages();
  const browser = new Browser({ reducedMotion: "reduce" });
  let ann: User;
  let ben: User;
  let invite = "";
  let words = "";
  let taskPath = "";

  beforeAll(() => {
    for (const site of Object.values(sites)) {
      site.policy = `default-src 'self'; connect-src 'self' ws://127.0.0.1:${keeper.port}`;
      site.serve = signUp({ keeperDirectory: keeper.dataDirectory });
    }
  });

  /** Only the phone's passkeys can hold an account. */
  async function visit(url: string, size: typeof PHONE): Promise<User> {
    const watched = await browser.open();
    const { page } = watched;
    const session = await page.context().newCDPSession(page);
    if (size === PHONE) await session.send("Emulation.setUserAgentOverride", { userAgent: IPHONE });
    await addAuthenticator(session, { hasPrf: size === PHONE });
    await page.setViewportSize(size);
    await page.goto(url);
    return Object.assign(new StarterUser(page), { watched });
  }

  /** Opens each line of a dialog, and expects the focus back there after Escape. */
  async function checkEach(user: User, textsByLine: Record<string, string>): Promise<void> {
    for (const [line, text] of Object.entries(textsByLine)) {
      await user.click(line);
      await check(user, text);
      await user.watched.page.keyboard.press("Escape");
      await user.seesNo(text);
      // The status may show a write of the page for a moment.
      await until(async () => expect((await user.all("button:focus")).join()).toContain(line));
    }
  }

  describe("in the full browser", () => {
    // The headless shell installs no apps.
    const fullBrowser = new Browser({ reducedMotion: "reduce", isLean: false });

    it("the app can be installed", async () => {
      const { page } = await fullBrowser.open();
      await page.goto(sites.ann.url());
      await new StarterUser(page).sees("Welcome to my-app");
      const session = await page.context().newCDPSession(page);
      expect(await session.send("Page.getInstallabilityErrors")).toEqual({ installabilityErrors: [] });
    });
  });

  it("Ann creates a team", async () => {
    ann = await visit(sites.ann.url(), DESKTOP);
    await check(ann, "Welcome to my-app");
    await ann.createTeam("Moving day", "Ann");
    await check(ann, "No tasks yet");
    for (const task of [...TASKS, "Mistake"]) await ann.addTask(task);
    await ann.open("Members", "Invite people");
    await check(ann, "It admits 20 people");
    invite = new URL(await ann.valueOf("Invite link")).hash;
    await ann.hasTasks("Mistake", ...TASKS.toReversed());
    await ann.open("Delete Mistake");
    await until(async () => expect(await ann.all(":focus", "ariaLabel")).toEqual([`Done: ${TASKS[3]}`]));
    await ann.watched.page.getByLabel(`Done: ${TASKS[0]}`).click();
  });

  it("the focus comes back after a fallback has hidden the page", async () => {
    await ann.watched.page.evaluate(`(async () => {
      const frame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      const page = document.querySelector("main");
      const fallback = Object.assign(document.createElement("main"), { tabIndex: -1, textContent: "Opening" });
      page.style.display = "none";
      page.after(fallback);
      await frame();
      page.style.display = "";
      fallback.remove();
      await frame();
    })()`);
    expect(await ann.all(":focus", "tagName")).toEqual(["MAIN"]);
  });

  it("her passkey cannot hold an account, so she downloads and prints the words", async () => {
    const { page } = ann.watched;
    await ann.open("Save with a passkey");
    await check(ann, "Use the twelve words instead");
    await ann.click("Use words");
    await check(ann, "These words sign you in");
    words = await ann.words();
    const [file] = await Promise.all([page.waitForEvent("download"), ann.click("Download")]);
    expect(readFileSync(await file.path(), "utf8")).toContain(words);
    await page.emulateMedia({ media: "print" });
    expect(await ann.all("main, .lattice-words", "checkVisibility()")).toEqual([false, true]);
    await page.emulateMedia({ media: "screen" });
    await ann.click("I have saved them");
    await ann.submit("Recovery phrase", "some other words");
    await check(ann, "That is not your recovery phrase");
    await ann.submit("Recovery phrase", words.replaceAll(" ", "\n"));
    await ann.hasStatus("Saved");
  });

  it("Ben gets from a link to a saved account with a name and two clicks, although the keeper is away at first", async () => {
    await keeper.stop();
    ben = await visit(sites.ben.url() + invite, PHONE);
    await check(ben, "You are invited to Moving day");
    await ben.sees("The link says that it is from Ann.");
    await ben.fill("Your name", "Ben");
    await ben.click("Join the team");
    await check(ben, "This page keeps trying");
    await keeper.start();
    await ben.hasTasks(...TASKS.toReversed());
    await check(ben, "Safari deletes it");
    const [firstTaskTop] = await ben.all<number>(".tasks li", "getBoundingClientRect().top");
    expect(firstTaskTop).toBeLessThanOrEqual(160);
    // No title is cut.
    expect(await ben.all("textarea", "scrollHeight > each.clientHeight")).not.toContain(true);
    // With the keyboard open too, the prompt covers nothing of the app.
    await ben.watched.page.setViewportSize({ ...PHONE, height: 300 });
    const [appEnd] = await ben.all<number>("main", "getBoundingClientRect().bottom");
    expect((await ben.all<number>("aside", "getBoundingClientRect().top"))[0]).toBeGreaterThanOrEqual(
      appEnd!,
    );
    await ben.watched.page.setViewportSize(PHONE);
    await ben.savePasskey();
    expect(ben.clickCount).toBe(2);
    await check(ben, "Saved");
  });

  if (pictures !== undefined) {
    it("the picture for the docs", async () => {
      await ann.hasStatus("Saved");
      await ben.addTask("Borrow a ladder");
      await ann.sees("4 open");
      await ann.hasStatus("Saved");
      await ann.seesNo("now sign you in");
      await ann.watched.page.setViewportSize({ width: 800, height: 470 });
      await ann.watched.page.click("h1");
      await ann.watched.picture("starter");
      await ann.watched.page.setViewportSize(DESKTOP);
    });
  }

  it("one click brings all his teams to an empty browser", async () => {
    await ben.open("Teams", "New team");
    await check(ben, "Team name");
    await ben.submit("Team name", "The band that practises on Thursdays");
    await ben.isIn("The band");
    await ben.hasStatus("Saved");
    await ben.tab.goto(sites.empty.url());
    await checkEach(ben, { "Sign in with words": "Enter your recovery phrase" });
    ben.clickCount = 0;
    await ben.signIn();
    await ben.hasStatus("Saved");
    expect(ben.clickCount).toBe(1);
    await ben.hasTeams("Moving day", "The band that practises on Thursdays");
  });

  it("a link leads to a task, a switch of teams leads to the list, and Back undoes both", async () => {
    const { page } = ben.watched;
    await ben.open("Teams", "Moving day");
    await page.getByRole("link", { name: `Open ${TASKS[3]}` }).click();
    await check(ben, "Added by Ann");
    const address = page.url();
    expect(address).toMatch(/\/tasks\/[^/]+\?team=[\w-]+$/);
    await ben.open("Teams", "The band");
    await ben.sees("No tasks yet");
    expect(new URL(page.url()).pathname).toBe("/");
    await page.goBack();
    await ben.sees("Added by Ann");
    expect(page.url()).toBe(address);
    await page.goBack();
    await ben.seesNo("Added by Ann");
    await ben.isIn("Moving day");
    taskPath = address.slice(sites.empty.url().length);
  });

  it("a shared link opens its team, and the app still starts with the other one", async () => {
    await ben.open("Teams", "The band");
    await ben.isIn("The band");
    await ben.tab.goto(sites.empty.url() + taskPath);
    await ben.sees("Added by Ann");
    await ben.tab.goto(sites.empty.url());
    await ben.isIn("The band");
  });

  it("a shared link offers sign-in to somebody who is signed out, and keeps its path", async () => {
    const visitor = await visit(sites.shared.url() + taskPath, PHONE);
    await check(visitor, "Sign in to open this link");
    await visitor.seesNo("Create");
    await visitor.click("Go to the start page");
    await visitor.sees("Create a team");
    await visitor.watched.page.goBack();
    await visitor.signIn(words);
    await visitor.sees("Added by Ann");
    await visitor.hasStatus("Saved");
    // The path of a task means nothing to a device that may open another team first.
    for (const link of [await visitor.invite(), await visitor.deviceLink()])
      expect(link.split("#")[0]).toBe(sites.shared.url());
    await visitor.open("Members", "Used by 0 of 20", "Withdraw the link");
    await visitor.seesNo("Used by 0 of 20");
    await visitor.open("Account", "Sign out", "Sign out");
    await visitor.sees("Create a team");
    await visitor.tab.close();
  });

  it("his passkey shows the words, removes an older device, and adds another passkey", async () => {
    await ben.open("Account");
    await check(ben, "This device · Added");
    await ben.click("Show my words");
    await check(ben, "Your passkey holds");
    await ben.click("Use a passkey");
    expect((await ben.words()).split(" ")).toHaveLength(12);
    await check(ben, "These words sign you in");
    await ben.open("Account", "Remove", "It was stolen", "Remove device");
    await check(ben, "Confirm that it is you");
    await ben.click("Use a passkey");
    await ben.seesNo("Remove device");
    await ben.hasDevices(1);
    await ben.hasStatus("Saved");
    await ben.open("Account", "Add a passkey");
    await check(ben, "fingerprint");
    await ben.click("Use a passkey");
    await ben.sees("You have added 2");
  });

  it("Ann makes Ben a reader, and then removes him", async () => {
    await ben.open("Teams", "Moving day");
    await ann.open("Members", "Ben", "Reader");
    await check(ann, "Change role");
    await ann.click("Change role");
    await check(ben, "Read only");
    await ann.click("Ben Reader", "Remove from the team");
    await check(ann, "They get no new changes");
    await ann.click("Remove Ben");
    await check(ann, "No longer in the team");
    await checkEach(ann, { "Let back in": "Let Ben back in" });
    await check(ben, "You are no longer in this team");
    await ben.open("Account");
    await checkEach(ben, { "I am no longer in": "Leave and delete my copy" });
  });

  it("Ann is offered a new version", async () => {
    await ann.closeDialogs();
    sites.ann.files = new Map([
      ...sites.ann.files,
      ["index.html", '<script type="module" src="/newer.js"></script>'],
    ]);
    await ann.watched.page.evaluate('document.dispatchEvent(new Event("visibilitychange"))');
    await check(ann, "A new version is available");
  });
});
