/** A passkey brings a chat to an empty browser, with only the keeper online. Each test continues from the previous one. */
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { addAuthenticator } from "../authenticator.ts";
import { Browser, describeInBrowser } from "../browser.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { builtExample } from "../page-files.ts";
import { Site } from "../site.ts";
import { Person } from "./person.ts";

describeInBrowser("a chat of the tracker", () => {
  // Each origin is a device of its own, and a passkey works on all ports of its host.
  const build = () => builtExample("tracker");
  const sites = { ann: new Site(build), ben: new Site(build), empty: new Site(build) };
  const keeper = new KeeperForPages();
  const browser = new Browser();
  let ann: Person;
  let ben: Person;

  async function visit(url: string): Promise<Person> {
    const { page } = await browser.open();
    await addAuthenticator(await page.context().newCDPSession(page), { hasPrf: true });
    await page.goto(url);
    const person = new Person(page);
    await person.knowToken(keeper.token());
    return person;
  }

  function expectMessages(person: Person, ...newestFirst: string[]): Promise<void> {
    return until(async () =>
      expect(await person.screens.all(".messages p", "lastChild.data")).toEqual(newestFirst),
    );
  }

  it("is older than Ben's passkey", async () => {
    ann = await visit(sites.ann.url());
    await ann.screens.createTeam("Acme", "Ann");
    const link = await ann.screens.invite();
    ben = await visit(link.replace(sites.ann.url(), sites.ben.url()));
    await ben.screens.join("Ben");
    await ann.follow("Chats", "Ben");
    await ann.submit("New message", "Are you there?");
    await ben.follow("Chats", "Ann");
    await expectMessages(ben, "Are you there?");
    await ann.tab.goto("about:blank");

    await ben.submit("New message", "Now I am");
    await expectMessages(ben, "Now I am", "Are you there?");
    await ben.screens.savePasskey();
  });

  it("opens with that passkey, although no device with its keys is online", async () => {
    await ben.tab.goto(sites.empty.url());
    await ben.knowToken(keeper.token());
    await ben.screens.signIn();
    await ben.follow("Chats", "Ann");
    await expectMessages(ben, "Now I am", "Are you there?");
    expect(await ben.text(".chats [role=status]")).toBe("");
  });

  it("goes on from the new browser, also after a reload", async () => {
    await ben.tab.goto(`${sites.empty.url()}chats`);
    await ben.follow("Ann");
    await ben.submit("New message", "On a new laptop");
    await ann.tab.goto(`${sites.ann.url()}chats`);
    await ann.follow("Ben");
    for (const person of [ann, ben])
      await expectMessages(person, "On a new laptop", "Now I am", "Are you there?");
  });
});
