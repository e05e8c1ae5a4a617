/** Three people use the built starter, with only a keeper behind a proxy. Each test continues from the previous one. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { withScratch } from "../../../bench/scratch.ts";
import { buildStarter, serveStarter } from "../../../bench/visit/starter-site.ts";
import { inviteToTasks, ROW } from "../../../bench/visit/starter-team.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { until } from "../../harness/until.ts";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { filesIn, type PageFiles } from "../page-files.ts";
import { Site } from "../site.ts";
import { Line } from "../../harness/line.ts";
import { StarterUser } from "./starter-user.ts";

const buildFolder = suiteDirectory();
let dist = "";
const build = (): PageFiles => filesIn(dist);

beforeAll(async () => {
  dist = await buildStarter(join(import.meta.dirname, "../../.."), buildFolder);
});

describeInEngines("the starter", ({ open }) => {
  // Each origin is a device of its own.
  const sites = {
    ann: new Site(build),
    ben: new Site(build),
    cara: new Site(build),
    phone: new Site(build),
    spare: new Site(build),
    later: new Site(build),
    mistaken: new Site(build),
    laptop: new Site(build),
    desk: new Site(build),
  };
  let proxy: Line;
  let address = "";
  const keeper = new KeeperForPages(async (port) => {
    address = await (proxy = new Line(port)).listen();
    return { announce: [address] };
  });
  let ann: StarterUser;
  let ben: StarterUser;
  let cara: StarterUser;
  let phone: StarterUser;
  let eve: StarterUser;
  let desk: StarterUser;
  let phrase = "";

  beforeAll(() => {
    const answer = signUp({ keeperDirectory: keeper.dataDirectory });
    for (const site of Object.values(sites)) {
      site.policy = `default-src 'self'; connect-src 'self' ${address}`;
      // A recovery gets only the proxy's address, without the keeper's identity.
      site.serve = (request, response, next) =>
        request.url === "/api/keeper"
          ? response.setHeader("content-type", "text/plain").end(address)
          : answer(request, response, next);
    }
  });
  afterAll(() => proxy.close());

  async function visit(site: Site, link = ""): Promise<StarterUser> {
    return new StarterUser(await open(site.url() + link.replace(/^[^#]*/, "")));
  }

  function isGivenTo(name: string): Promise<void> {
    return until(async () => expect(await ann.all("article option:checked", "label")).toEqual([name]));
  }

  it("loads in four rounds of requests, until its first synced row", () =>
    withScratch(async (folder) => {
      using site = await serveStarter(dist, address);
      const tab = await open(`${site.url}#${await inviteToTasks(join(folder, "owner"), keeper.token())}`);
      const user = new StarterUser(tab);
      await user.join("Ann");
      await until(async () => (await user.all(ROW)).length > 0);
      const { roundCount, bytes, paths } = site.load();
      // This site has no service worker, so its registration fails.
      await user.seesNo("ServiceWorker");
      await tab.close();
      expect(roundCount, paths.join()).toBeLessThanOrEqual(4);
      expect(bytes).toBeGreaterThan(300_000);
    }));

  it("three people join by one link", async () => {
    ann = await visit(sites.ann);
    await ann.createTeam("Flat", "Ann");
    await ann.addTask("   ");
    await ann.addTask("Buy milk");
    const link = await ann.invite();
    ben = await visit(sites.ben, link);
    cara = await visit(sites.cara, link);
    for (const [name, person] of Object.entries({ Ben: ben, Cara: cara })) {
      await person.join(name);
      await person.hasTasks("Buy milk");
    }
    await ann.hasMembers("Ann", "Ben", "Cara");
  });

  it("two people rename a task while they are apart, and a third sees both titles and keeps one", async () => {
    proxy.setCut(true);
    await ann.fill("Title", "Buy tea");
    await ben.fill("Title", "Buy rice");
    proxy.setCut(false);
    for (const { tab } of [ann, ben, cara]) await run(tab, `dispatchEvent(new Event("online"))`);
    await cara.sees("Ann: Buy tea");
    await cara.click("Ben: Buy rice");
    await cara.seesNo("Keep one version");
    await ann.hasTasks("Buy rice");
    await cara.fill("Title", "   ");
    await cara.sees("A task needs a title.");
    await cara.fill("Title", "Buy milk");
    for (const person of [ann, ben]) await person.hasTasks("Buy milk");
  });

  it("Cara, a writer, copies the team, and deletes the copy as its owner", async () => {
    await cara.open("Teams", "Copy the team");
    await cara.submit("Name of the copy", "Next");
    await cara.isIn("Next");
    await cara.hasMembers("Cara");
    await cara.hasTeams("Flat", "Next");
    await cara.hasTasks("Buy milk");
    await cara.open("Teams", "Delete the team", "Delete for everybody");
    await cara.isIn("Flat");
    await cara.hasTeams("Flat");
  });

  it("Ben creates a second team, saves his phrase and adds a phone", async () => {
    await ben.open("Teams", "New team");
    await ben.submit("Team name", "Band");
    await ben.isIn("Band");
    await ben.hasTeams("Band", "Flat");
    await ben.hasTasks();
    await ben.addTask("Tune");
    phrase = await ben.saveWords();
    phone = await visit(sites.phone, await ben.deviceLink());
    await phone.click("Add this device");
    await ben.sees("Done: ");
    await phone.seesNo("Add this device");
    await phone.hasTeams("Band", "Flat");
  });

  it("Ben loses both devices, and returns to both teams with the phrase alone", async () => {
    for (const lost of [ben, phone]) await lost.tab.goto("about:blank");
    ben = await visit(sites.spare);
    await ben.signIn(phrase);
    await ben.hasTeams("Band", "Flat");
    for (const [team, task] of Object.entries({ Band: "Tune", Flat: "Buy milk" })) {
      await ben.open("Teams", team);
      await ben.hasTasks(task);
    }
    await ben.addTask("Back");
    await ann.hasTasks("Back", "Buy milk");
  });

  it("Ben removes a lost device, which is older, with the phrase", async () => {
    await ben.hasDevices(3);
    await ben.open("Account", "Remove", "Remove device");
    await ben.submit("Recovery phrase", phrase);
    await ben.seesNo("Remove device");
    await ben.hasDevices(2);
    await ben.hasStatus("Saved");
    await ben.seesNo("is still in");
  });

  it("somebody who has created a team by mistake signs out with force", async () => {
    const dan = await visit(sites.mistaken);
    await dan.createTeam("Mistake", "Dan");
    await dan.open("Account", "Sign out", "Sign out");
    await dan.sees("Save your account first");
    await dan.click("even if data is lost", "Sign out");
    await dan.sees("Create a team, or open an invite link");
    await dan.tab.close();
  });

  it("Cara deletes her account", async () => {
    const words = await cara.saveWords();
    const second = await visit(sites.cara);
    await second.isIn("Flat");
    await cara.open("Account", "Delete my account", "Delete my account");
    await cara.submit("Recovery phrase", words);
    await cara.sees("Create a team, or open an invite link");
    await second.sees("You are signed out");
    await second.tab.close();
    await ann.hasMembers("Ann", "Ben");
    await cara.seesNo("Account");
    await cara.tab.close();
    cara = await visit(sites.later);
    await cara.signIn(words);
    await cara.sees("Your account was deleted");
    await cara.hasTasks();
    await cara.tab.close();
  });

  it("Eve has begun in two browsers, and a link moves the second one with its team", async () => {
    await ann.tab.goto(sites.ann.url());
    eve = await visit(sites.laptop, await ann.invite());
    await eve.join("Eve");
    desk = await visit(sites.desk);
    await desk.createTeam("Choir", "Eve");
    const words = await eve.saveWords();
    const oldWords = await desk.saveWords();
    await run(desk.tab, `location.hash = "${new URL(await eve.deviceLink()).hash}"`);
    await desk.click("Add this device", "Both accounts are mine", "Add this device");
    await desk.submit("Phrase of the account that you join", words);
    await desk.submit("Old phrase of this browser", oldWords);
    await desk.seesNo("Add this device");
    for (const each of [eve, desk]) await each.hasTeams("Choir", "Flat");
  });

  it("Eve replaces a lost phrase, and her other browser follows", async () => {
    await eve.open("Account", "I have lost", "Make a new phrase");
    await eve.sees("Still in the old account");
    await eve.seesNo("Moving your teams");
    const words = await eve.saveWords();
    await desk.sees("has a newer phrase");
    await desk.open("Account", "I have another account");
    await desk.submit("Phrase of your other account", words);
    await desk.click("Both accounts are mine", "Move there");
    await desk.seesNo("Both accounts are mine");
    await desk.seesNo("has a newer phrase");
    await eve.hasDevices(2);
    await desk.tab.goto("about:blank");
  });

  it("Ann removes Eve while she is away, and lets her back in", async () => {
    await eve.tab.goto("about:blank");
    await ann.open("Members", "Eve", "Remove from the team", "Remove Eve");
    await ann.click("Eve Let back in", "Let back in");
    await ann.sees("Eve is back");
    await eve.tab.goto(sites.laptop.url());
    await eve.hasTasks("Back", "Buy milk");
    await eve.addTask("Again");
    await ann.hasTasks("Again", "Back", "Buy milk");
  });

  it("Ann gives Eve a task, whose page fits a phone with any name", async () => {
    await ann.closeDialogs();
    await run(ann.tab, `document.querySelector('[aria-label="Open Again"]').click()`);
    await ann.sees("Given to");
    const overflow = await run(
      ann.tab,
      `const [page, select] = document.querySelectorAll("article, article select");
      select.value = [...select.options].find(({ label }) => label === "Eve").value;
      select.dispatchEvent(new Event("change", { bubbles: true }));
      const long = select.appendChild(new Option("W".repeat(35)));
      page.style.width = "288px";
      const overflow = page.scrollWidth - page.clientWidth;
      long.remove();
      return overflow`,
    );
    expect(overflow).toBe(0);
    await isGivenTo("Eve");
  });

  it("Eve leaves without her phrase, and Ann removes what remains", async () => {
    await eve.open("Teams", "Leave the team", "Leave the team");
    await eve.sees("Ask an admin to remove you");
    await ann.open("Members");
    await ann.sees("Their recovery phrase still works");
    await isGivenTo("Eve");
    await ann.open("Remove Eve");
    await ann.seesNo("Eve has no device here");
    await ann.open("Members");
    await ann.sees("No longer in the team");
    await ann.seesNo("Their recovery phrase still works");
    await isGivenTo("Eve (not in the team)");
    await run(ann.tab, `document.querySelector("article a").click()`);
  });

  it("Eve deletes her account without the phrase", async () => {
    await eve.isIn("Choir");
    await eve.open(
      "Account",
      "Delete my account",
      "Delete my account",
      "I have lost it",
      "Delete my account",
    );
    await eve.sees("Create a team, or open an invite link");
    await eve.seesNo("Account");
  });

  it("Ben gives up his copy of a deleted team only after he has confirmed that", async () => {
    await ann.open("Teams", "Delete the team", "Delete for everybody");
    await ann.sees("Create a team, or open an invite link");
    await ben.sees("An owner has deleted this team");
    await ben.click("Continue");
    await ben.hasTeams("Band");
    await ben.open("Account", "I am no longer in Flat");
    await ben.sees("It may be your last");
    await ben.click("Leave and delete my copy");
    await ben.seesNo("I am no longer in Flat");
    await ben.hasTeams("Band");
    await ben.isIn("Band");
    await ben.seesNo("Flat");
  });

  it("offers a new version to an open tab", async () => {
    const page = String(Buffer.from(sites.ann.files.get("index.html")!));
    sites.ann.files = new Map([...sites.ann.files, ["index.html", page.replaceAll("/assets/", "/newer/")]]);
    await run(
      ann.tab,
      `Object.defineProperty(document, "hidden", { value: false }); document.dispatchEvent(new Event("visibilitychange"))`,
    );
    await ann.sees("A new version is available");
  });
});
