/** Three people use the built starter, with only a keeper behind a proxy. Each test continues from the previous one. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { builtStarter } from "../../../apps/create/test/built-starter.ts";
import { withScratch } from "../../../bench/scratch.ts";
import { buildStarter, serveStarter } from "../../../bench/visit/starter-site.ts";
import { inviteToTasks, ROW } from "../../../bench/visit/starter-team.ts";
import { until } from "../../harness/until.ts";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { filesIn } from "../page-files.ts";
import { Site } from "../site.ts";
import { Line } from "../../harness/line.ts";
import { Person } from "./person.ts";

const build = async () => filesIn(await builtStarter());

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
  let [ann, ben, cara, phone] = [] as Person[] as [Person, Person, Person, Person];
  let [eve, desk] = [] as Person[] as [Person, Person];
  let phrase = "";

  beforeAll(() => {
    const answer = signUp({ keeperDirectory: keeper.dataDirectory });
    for (const site of Object.values(sites)) {
      site.policy = `connect-src 'self' ${address}`;
      // A recovery gets only the proxy's address, without the keeper's identity.
      site.serve = (request, response, next) =>
        request.url === "/api/keeper"
          ? response.setHeader("content-type", "text/plain").end(address)
          : answer(request, response, next);
    }
  });
  afterAll(() => proxy.close());

  const shows = (person: Person, selector: string, text: string) =>
    until(async () => expect(await person.property(selector, "textContent")).toContain(text));
  const hides = (person: Person, text: string) =>
    until(async () => expect(await person.property("main", "textContent")).not.toContain(text));
  const tick = (person: Person, label: string) => person.with("label", "found.click()", label);
  const tasksOf = ({ tab }: Person) =>
    run(
      tab,
      `return [...document.querySelectorAll('[aria-label="Title"]')].map((each) => each.value).join()`,
    );
  const teamsOf = ({ tab }: Person) =>
    run(
      tab,
      `return [...document.querySelectorAll('[aria-label="Team"] option')].map((each) => each.text).join()`,
    );

  async function visit(site: Site, link = ""): Promise<Person> {
    return new Person(await open(site.url() + link.replace(/^[^#]*/, "")));
  }

  async function linkIn(person: Person, label: string): Promise<string> {
    await person.with(
      `img[alt="${label} as a QR code"]`,
      "if (!found.naturalWidth && !found.complete) return false",
    );
    return (await person.property(`[aria-label="${label}"]`, "value")) as string;
  }

  async function savePhrase(person: Person): Promise<string> {
    await person.click("Show my recovery phrase");
    await person.with(".words", "");
    const words = await run<string>(
      person.tab,
      `return [...document.querySelectorAll(".words li")].map((each) => each.textContent).join(" ")`,
    );
    await person.click("I have written them down");
    await person.submit("Recovery phrase", words);
    await shows(person, "main", "Your phrase brings everything back");
    return words;
  }

  it("loads at most 535 kB in four rounds of requests, until its first synced row", () =>
    withScratch(async (folder) => {
      using site = await serveStarter(
        await buildStarter(join(import.meta.dirname, "../../.."), folder),
        address,
      );
      const tab = await open(`${site.url}#${await inviteToTasks(join(folder, "owner"), keeper.token())}`);
      await new Person(tab).with(ROW, "");
      const { roundCount, bytes, paths } = site.load();
      await tab.close();
      expect(roundCount, paths.join()).toBeLessThanOrEqual(4);
      expect(bytes).toBeGreaterThan(300_000);
      expect(bytes, paths.join()).toBeLessThanOrEqual(535_000);
    }));

  it("three people join by one link", async () => {
    ann = await visit(sites.ann);
    await ann.submit("Team name", "Flat");
    await ann.submit("Your name", "Ann");
    await ann.submit("New task", "Buy milk");
    await ann.click("Invite people");
    const link = await linkIn(ann, "Invite link");
    [ben, cara] = [await visit(sites.ben, link), await visit(sites.cara, link)];
    for (const [name, person] of Object.entries({ Ben: ben, Cara: cara })) {
      await person.submit("Your name", name);
      await until(async () => expect(await tasksOf(person)).toBe("Buy milk"));
      await shows(ann, '[aria-label="Members"]', name);
    }
  });

  it("Cara, a writer, copies the team, and deletes the copy as its owner", async () => {
    await cara.submit("Name of the copy", "Next");
    await shows(cara, "main", "Members (1)");
    await until(async () =>
      expect([await teamsOf(cara), await tasksOf(cara)]).toEqual(["Flat,Next", "Buy milk"]),
    );
    await cara.with('[aria-label="It ends for all members."]', "found.click()");
    await cara.click("Delete the team");
    await until(async () => expect(await teamsOf(cara)).toBe("Flat"));
  });

  it("Ben creates a second team, saves his phrase and adds a phone", async () => {
    await ben.submit("Team name", "Band");
    await until(async () => expect([await teamsOf(ben), await tasksOf(ben)]).toEqual(["Band,Flat", ""]));
    await ben.submit("New task", "Tune");
    phrase = await savePhrase(ben);
    await ben.click("Add a device");
    phone = await visit(sites.phone, await linkIn(ben, "Device link"));
    await phone.click("Add this device");
    await shows(ben, "main", "Done: ");
    await until(async () => expect(await teamsOf(phone)).toBe("Band,Flat"));
  });

  it("Ben loses both devices, and returns to both teams with the phrase alone", async () => {
    for (const lost of [ben, phone]) await lost.tab.goto("about:blank");
    ben = await visit(sites.spare);
    await ben.submit("Recovery phrase", phrase);
    await until(async () => expect(await teamsOf(ben)).toBe("Band,Flat"));
    for (const [at, task] of ["Tune", "Buy milk"].entries()) {
      await ben.fill("Team", (await ben.property('[aria-label="Team"]', `options[${at}].value`)) as string);
      await until(async () => expect(await tasksOf(ben)).toBe(task));
    }
    await ben.submit("New task", "Back");
    await until(async () => expect(await tasksOf(ann)).toBe("Back,Buy milk"));
  });

  it("Ben removes a lost device, which is older, with the phrase", async () => {
    const deviceCount = () => ben.property('[aria-label="Your devices"]', "children.length");
    await until(async () => expect(await deviceCount()).toBe(3));
    await ben.click("Remove device");
    await ben.submit("Recovery phrase", phrase);
    await until(async () => expect(await deviceCount()).toBe(2));
    await until(async () => expect(await ben.property("main", "textContent")).not.toContain("is still in"));
  });

  it("somebody who has created a team by mistake signs out with force", async () => {
    const dan = await visit(sites.mistaken);
    await dan.submit("Team name", "Mistake");
    await shows(dan, "main", "Members (1)");
    await dan.click("Sign out");
    await dan.with('[name="force"]', "found.click()");
    expect(await dan.property("form [role=alert]", "textContent")).toContain(
      "Write down your recovery phrase",
    );
    await dan.click("Sign out");
    await shows(dan, "main", "Create a team, or open an invite link");
  });

  it("Cara deletes her account", async () => {
    const words = await savePhrase(cara);
    await cara.with('[aria-label="Confirm the deletion"]', "found.click()");
    await cara.click("Delete my account");
    await cara.submit("Recovery phrase", words);
    await shows(cara, "main", "Create a team, or open an invite link");
    await shows(ann, "main", "Members (2)");
    await until(async () =>
      expect(await cara.property("main", "textContent")).not.toContain("Delete my account"),
    );
    cara = await visit(sites.later);
    await cara.submit("Recovery phrase", words);
    await shows(cara, "main", "Your account was deleted");
    expect(await tasksOf(cara)).toBe("");
  });

  it("Eve has begun in two browsers, and a link moves the second one with its team", async () => {
    await ann.tab.goto(sites.ann.url());
    await ann.click("Invite people");
    eve = await visit(sites.laptop, await linkIn(ann, "Invite link"));
    await eve.submit("Your name", "Eve");
    desk = await visit(sites.desk);
    await desk.submit("Team name", "Choir");
    await shows(desk, "main", "Members (1)");
    const [words, oldWords] = [await savePhrase(eve), await savePhrase(desk)];
    await eve.click("Add a device");
    await run(desk.tab, `location.hash = "${new URL(await linkIn(eve, "Device link")).hash}"`);
    await desk.click("Add this device");
    await tick(desk, "Both accounts are mine");
    await desk.click("Add this device");
    await desk.submit("Phrase of the account that you join", words);
    await desk.submit("Old phrase of this browser", oldWords);
    await hides(desk, "Add this device");
    for (const each of [eve, desk]) await until(async () => expect(await teamsOf(each)).toBe("Choir,Flat"));
  });

  it("Eve replaces a lost phrase, and her other browser follows", async () => {
    await eve.click("Make a new phrase");
    await shows(eve, "#error", "Still in the old account");
    const words = await savePhrase(eve);
    await shows(desk, "main", "has a newer phrase");
    await desk.submit("Phrase of your other account", words);
    await tick(desk, "Both accounts are mine");
    await desk.click("Move there");
    await hides(desk, "Both accounts are mine");
    await hides(desk, "has a newer phrase");
    await until(async () =>
      expect(await eve.property('[aria-label="Your devices"]', "children.length")).toBe(2),
    );
    await desk.tab.goto("about:blank");
  });

  it("Ann removes Eve while she is away, and lets her back in", async () => {
    await eve.tab.goto("about:blank");
    await ann.submit("Role of Eve", "");
    await ann.with('[aria-label="Eve returns as"]', "found.form.requestSubmit()");
    await shows(ann, "#error", "Eve is back");
    await eve.tab.goto(sites.laptop.url());
    await until(async () => expect(await tasksOf(eve)).toContain("Buy milk"));
    await eve.submit("New task", "Again");
    await until(async () => expect(await tasksOf(ann)).toContain("Again"));
  });

  it("Eve leaves without her phrase, and Ann removes what remains", async () => {
    await tick(eve, "All my devices leave it.");
    await eve.click("Leave the team");
    await shows(eve, "#error", "Ask an admin to remove you");
    await ann.click("Remove Eve");
    await until(async () =>
      expect(await ann.property("main", "textContent")).not.toContain("Eve has no device here"),
    );
  });

  it("Eve deletes her account without the phrase", async () => {
    await tick(eve, "I leave all teams");
    await eve.click("Delete my account");
    await tick(eve, "I have lost it");
    await eve.click("Delete my account");
    await until(async () =>
      expect(await eve.property("main", "textContent")).not.toContain("Delete my account"),
    );
  });

  it("Ben gives up his copy of a deleted team only after he has confirmed that", async () => {
    await ann.with("label", "found.click()", "It ends for all members");
    await ann.click("Delete the team");
    await shows(ann, "main", "Create a team, or open an invite link");
    const box = '[aria-label="Confirm leaving Flat"]';
    await ben.click("I am no longer in Flat");
    expect(await ben.property(box, "form.checkValidity()")).toBe(false);
    await ben.with(box, "found.click()");
    await ben.click("I am no longer in Flat");
    await until(async () => expect(await ben.property("main", "textContent")).not.toContain("Flat"));
  });

  it("offers a new version to an open tab", async () => {
    const page = String(Buffer.from(sites.ann.files.get("index.html")!));
    sites.ann.files = new Map([...sites.ann.files, ["index.html", page.replaceAll("/assets/", "/newer/")]]);
    await run(
      ann.tab,
      `Object.defineProperty(document, "hidden", { value: false }); document.dispatchEvent(new Event("visibilitychange"))`,
    );
    await shows(ann, "main", "A new version is available");
  });
});
