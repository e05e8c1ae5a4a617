/** Two people use the built tracker, with only a keeper. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { afterAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { COLOR_RULES, expectAccessible } from "../accessibility.ts";
import { pictures } from "../browser.ts";
import { DUMP_STORAGE } from "../dump-storage.ts";
import { chromium } from "../engines/chromium.ts";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { builtExample, type PageFiles } from "../page-files.ts";
import { Site } from "../site.ts";
import { Line } from "../../harness/line.ts";
import { Person } from "./person.ts";

const build = (): PageFiles => builtExample("tracker");
const TITLE = '[aria-label="Title"]';
const NOTE = '[aria-label="Private note"]';
const COMMENT = '[aria-label="New comment"]';
const SECRET = "Hush";
const PHONE = { width: 390, height: 844 };

/** Such as "To do: a, b | Done: c". */
const BOARD = `return [...document.querySelectorAll(".board ul")].map((list) => list.getAttribute("aria-label") + ":" +
  [...list.children].map((card) => " " + card.querySelector("a").textContent)).join(" | ")`;

async function expectBoard(people: readonly Person[], board: string): Promise<void> {
  for (const { tab } of people) await until(async () => expect(await run(tab, BOARD)).toBe(board));
}

async function expectText(person: Person, selector: string, text: string | RegExp): Promise<void> {
  await until(async () => expect(await person.text(selector)).toMatch(text));
}

const PREVIEW = `return localStorage["lattice:preview:lattice"]`;

/** A preview has its rows in hex. */
const plainOrHex = (text: string): RegExp => new RegExp(`${text}|${Buffer.from(text).toString("hex")}`);

const ATTACH = `const canvas = Object.assign(document.createElement("canvas"), { width: 123, height: 45 });
  const bytes = Uint8Array.from(atob(canvas.toDataURL().split(",")[1]), (letter) => letter.charCodeAt(0));
  Object.defineProperty(found, "files", { value: [new File([bytes], "screen.png", { type: "image/png" })] });
  found.dispatchEvent(new Event("change", { bubbles: true }))`;

describeInEngines("the tracker", ({ engine, open }) => {
  // Each origin is a member of its own.
  const annSite = new Site(build);
  const benSite = new Site(build);
  const phoneSite = new Site(build);
  const caraSite = new Site(build);
  let benLine: Line;
  let ann: Person;
  let ben: Person;
  const keeper = new KeeperForPages(async (port) => {
    benLine = new Line(port);
    const address = await benLine.listen();
    annSite.policy = `connect-src 'self' ws://127.0.0.1:${port}`;
    benSite.policy = `connect-src 'self' ${address}`;
    return { announce: [address] };
  });

  async function arrive(link: string, name: string): Promise<Person> {
    const person = new Person(await open(link));
    await person.screens.join(name);
    return person;
  }

  function setOffline(isOffline: boolean): void {
    benSite.isDown = isOffline;
    benLine.setCut(isOffline);
  }

  /** Checks Ann's screen in both themes. `LATTICE_WEB_PICTURES=FOLDER` saves it. */
  async function look(name: string): Promise<void> {
    if (engine !== chromium) return;
    const page = ann.tab as Page;
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      if (pictures) await page.screenshot({ path: `${pictures}/tracker-${name}-${colorScheme}.png` });
      await expectAccessible({ page }, colorScheme === "dark" ? COLOR_RULES : undefined);
    }
  }

  afterAll(() => benLine.close());

  it("Ann creates a team and invites Ben, who sees her and her issue", async () => {
    ann = new Person(await open(annSite.url()));
    await ann.knowToken("");
    await ann.screens.fill("Your name", "Ann");
    await ann.screens.submit("Team name", "Acme");
    await ann.screens.sees("This needs a keeper token");
    await look("start");
    await ann.knowToken(keeper.token().slice(0, -9));
    await ann.screens.submit("Team name", "Acme");
    await ann.screens.sees("incomplete or damaged");
    await ann.knowToken(keeper.token());
    await ann.screens.createTeam("Acme", "Ann");
    await ann.click("usual columns");
    await ann.submit("New issue in To do", "   ");
    await ann.submit("New issue in To do", "Login fails");
    await expectBoard([ann], "To do: Login fails | Doing: | Done:");
    await ann.click("Login fails");
    await ann.write("end", "on phones");
    await until(async () => expect(await ann.text("article")).toContain("Saved with the team"));
    const link = await ann.screens.invite();
    ben = await arrive(link.replace(annSite.url(), benSite.url()), "Ben");
    await until(async () => expect(await ben.property(".board [role=img]", "title")).toBe("Ann"));
    await until(async () => expect(await ann.property("header [role=img]", "title")).toBe("Ben"));
  });

  it("Ben starts offline, and loads the editor and the code for files for the first time", async () => {
    await run(ben.tab, "await navigator.serviceWorker.ready");
    await until(async () => expect(await ben.text(".board")).toContain("Login fails"));
    setOffline(true);
    await ben.tab.goto(`${benSite.url()}?offline`);
    await ben.click("Login fails");
    await until(async () => expect(await ben.text("header")).toContain("Offline"));
    await until(async () => expect(await ben.text(".tiptap")).toContain("on phones"));
    await ben.with("[type=file]", ATTACH);
    await until(async () => expect(await ben.property("article img", "naturalWidth")).toBe(123));
  });

  it("both edit the issue, and what Ben types outlasts a reload in the same moment", async () => {
    await ann.fill("Title", "Login hangs");
    await ann.fill("Column", "doing");
    await ann.with("button.label", "found.click()", "bug");
    await ann.write("start", "Only ");
    await ben.with("button.label", "found.click()", "urgent");
    // An editor opens only when all writes are on disk.
    await ben.click("Close");
    await ben.click("Login fails");
    for (const word of [" and", " tablets"]) await ben.write("end", word);
    for (const title of ["Login is", "Login is slow"]) await ben.fill("Title", title);
    await ben.submit("New comment", "Seen on the train");
    await ben.tab.goto(benSite.url());
    await ben.click("Login is slow");
    await until(async () =>
      expect(await ben.text("article")).toMatch(
        /Only on this device[^]*on phones and tablets[^]*Seen on the train/,
      ),
    );
    await until(async () => expect(await ann.text("article")).toContain("Saved with the team"));
  });

  it("online again, everything merges, and the title is a conflict", async () => {
    setOffline(false);
    await run(ben.tab, `dispatchEvent(new Event("online"))`);
    for (const person of [ann, ben]) {
      await until(async () =>
        expect(await person.text("article .lattice-conflict")).toMatch(
          /(?=[^]*Ann: Login hangs)(?=[^]*Ben: Login is slow)/,
        ),
      );
      await until(async () =>
        expect(await person.property(".tiptap", "editor.getText()")).toBe("Only on phones and tablets"),
      );
      await until(async () =>
        expect(await person.text(".board li small")).toMatch(/^Vote\s+bug\s+urgent\s+conflict\s+Comments: 1/),
      );
      await until(async () => expect(await person.text(".comment")).toMatch(/^Ben [^]*Seen on the train$/));
      await until(async () => expect(await person.property("article img", "naturalWidth")).toBe(123));
      await until(async () => expect(await person.text("article")).toContain("Saved with the team"));
    }
  });

  if (engine === chromium) {
    it("is accessible, and shows the cursors of others", async () => {
      const page = ann.tab as Page;
      await page.getByRole("textbox", { name: "Description" }).click();
      await until(async () => expect(await ben.text(".collaboration-carets__label")).toBe("Ann"));
      await look("issue");
      const desktop = page.viewportSize()!;
      await page.setViewportSize(PHONE);
      expect(await ann.property("html", "scrollWidth")).toBeLessThanOrEqual(PHONE.width);
      await look("phone-issue");
      await page.setViewportSize(desktop);
    });
  }

  it("Ann ends the conflict, and takes back a deletion", async () => {
    await ann.click("Ben: Login is slow");
    for (const person of [ann, ben]) {
      await until(async () => expect(await person.text("article .lattice-conflict")).toBe(""));
      await until(async () => expect(await person.property(TITLE, "value")).toBe("Login is slow"));
    }
    await ben.fill("New comment", "Half a thought");
    await expectText(ben, "article", "Comment not sent");
    await ann.click("Delete");
    await expectText(ben, "article", /This issue is not here[^]*Half a thought/);
    await until(async () => expect(await ben.text()).not.toContain("Login is slow"));
    await ann.click("Undo delete");
    await until(async () => expect(await ben.property(TITLE, "value")).toBe("Login is slow"));
    expect(await ben.property(COMMENT, "value")).toBe("Half a thought");
    await ben.fill("New comment", "");
    await ben.write("end", ", too");
    await ben.click("Undo description");
    await until(async () =>
      expect(await ben.property(".tiptap", "editor.getText()")).toBe("Only on phones and tablets"),
    );
    await expectText(ben, ".toolbar", "Redo description");
  });

  it("counts votes and views, and shows who did what", async () => {
    for (const person of [ann, ben]) await person.click("Vote");
    await expectText(ben, ".board [aria-pressed=true]", "Vote 2");
    await ben.click("Vote");
    await expectText(ann, ".board [aria-pressed=true]", "Vote 1");
    await expectText(ann, "article", "Views: 4");
    await expectText(
      ben,
      "[aria-label=Activity]",
      /Ann restored it[^]*Ann deleted it[^]*Ben changed the labels[^]*Ann moved it to Doing[^]*Ann added it/,
    );
  });

  it("a private note reaches only the browser that has Ann's phrase", async () => {
    await ann.fill("Private note", "Ask Ben");
    const phrase = await ann.screens.saveWords();
    const phone = new Person(await open(phoneSite.url()));
    await phone.knowToken(keeper.token());
    await phone.screens.signIn(phrase);
    await phone.screens.isIn("Acme");
    const address = await run<string>(ann.tab, "return location.href");
    await phone.tab.goto(address.replace(annSite.url(), phoneSite.url()));
    await until(async () => expect(await phone.property(NOTE, "value")).toBe("Ask Ben"));
    expect(await ben.property(NOTE, "value")).toBe("");
    await expectText(ann, "article", "Saved with the team");
    await phone.tab.goto("about:blank");
  });

  it("finds issues by words, label and author", async () => {
    await ann.click("Close");
    for (const title of ["Tidy up", "Ship"]) await ben.submit("New issue in To do", title);
    await expectBoard([ann], "To do: Tidy up, Ship | Doing: Login is slow | Done:");
    await ann.fill("Search", "up tidy");
    await expectBoard([ann], "To do: Tidy up | Doing: | Done:");
    await ann.fill("Search", "bug");
    await expectBoard([ann], "To do: | Doing: Login is slow | Done:");
    await ann.fill("Search", "");
    await ben.click("Mine");
    await expectBoard([ben], "To do: Tidy up, Ship | Doing: | Done:");
    await ben.click("Mine");
  });

  if (engine === chromium) {
    it("moves cards with keys, a mouse and a finger", async () => {
      const page = ann.tab as Page;
      const grip = (title: string) => page.getByLabel(`Move ${title}`);
      await grip("Ship").press("ArrowUp");
      await expectBoard([ann, ben], "To do: Ship, Tidy up | Doing: Login is slow | Done:");
      for (const key of ["Up", "Left", "Right", "Down"]) await page.keyboard.press(`Arrow${key}`);
      await expectBoard([ann, ben], "To do: Tidy up | Doing: Login is slow, Ship | Done:");

      const cornerOf = async (label: string) => {
        const { x, y } = (await page.getByLabel(label).boundingBox())!;
        return { x: x + 10, y: y + 10 };
      };
      const gap = await cornerOf("Move Ship");
      await grip("Tidy up").hover();
      await page.mouse.down();
      await page.mouse.move(gap.x, gap.y, { steps: 3 });
      await page.mouse.up();
      await expectBoard([ann, ben], "To do: | Doing: Login is slow, Tidy up, Ship | Done:");

      const desktop = page.viewportSize()!;
      await page.setViewportSize(PHONE);
      const session = await page.context().newCDPSession(page);
      for (const title of ["Tidy up", "Ship"]) {
        const from = await cornerOf(`Move ${title}`);
        const to = await cornerOf("New issue in To do");
        await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [from] });
        await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [to] });
        await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
        await expectText(ann, '[aria-label="To do"]', title);
      }
      await expectBoard([ann, ben], "To do: Tidy up, Ship | Doing: Login is slow | Done:");
      expect(await ann.property("html", "scrollWidth")).toBeLessThanOrEqual(PHONE.width);
      await look("phone");
      await page.setViewportSize(desktop);
    });
  }

  it("reports a card that moves into a column while that is deleted", async () => {
    await ben.click("Tidy up");
    await expectText(ben, "article", /Saved with the team[^]*Opened by Ben/);
    setOffline(true);
    await ben.submit("New comment", "Stray");
    await expectText(ben, "article", /Only on this device[^]*Stray/);
    await ben.click("Login is slow");
    await expectText(ben, "article", "Opened by Ann");
    await ben.fill("Column", "todo");
    await ann.answer('[aria-label="Delete To do"]', "", false);
    const question = await ann.answer('[aria-label="Delete To do"]', "", true);
    expect(question).toBe("Delete “To do” and its 2 issues for everybody?");
    await expectBoard([ann], "Doing: Login is slow | Done:");
    setOffline(false);
    await run(ben.tab, `dispatchEvent(new Event("online"))`);
    for (const person of [ann, ben]) await expectText(person, "main", "“Login is slow” is in “To do”");
    expect(await ann.text("main")).not.toContain("Some entries belong");
    await look("orphan");
    await expectText(ben, "main", "“Stray” is in “To do”");
    await ben.with(".note", `found.id = "stray"`, "Stray");
    expect(await ben.answer("#stray button", "Delete both", true)).toContain("“Stray”");
    await until(async () => expect(await ann.text("main")).not.toContain("Stray"));
    expect(await ann.text("main")).toContain("“Login is slow” is in “To do”");
    await ben.click("Restore both");
    await expectBoard([ann, ben], "To do: Login is slow, Tidy up, Ship | Doing: | Done:");
  });

  it("Ben deletes an issue with Ann's vote, and she restores it and empties the trash", async () => {
    await ben.with("article button", "found.click()", "Delete");
    await ann.click("Trash");
    await expectText(ann, "dialog[open]", "Login is slow deleted by Ben");
    await look("trash");
    await ann.click("Restore");
    await expectText(ben, ".board", /Vote 1[^]*Comments: 1/);
    await ben.with('[aria-label="Delete Done"]', "found.click()");
    await expectText(ann, "dialog[open]", "Done deleted by Ben");
    await ann.with("button", "confirm = () => true; found.click()", "Empty the trash");
    await expectText(ann, "dialog[open]", "No deleted columns.");
    await ann.with("dialog[open]", "found.close()");
    await expectText(ben, "[aria-label=Activity]", /^Activity\s+Older changes are no longer kept.$/);
  });

  if (engine === chromium) {
    it("Ben writes to Ann offline, who gets a notice and a count, and scrolls back", async () => {
      // Ben's node has never run the code of circles, so that comes from the service worker.
      setOffline(true);
      await ben.tab.goto(`${benSite.url()}chats`);
      await ben.follow("Ann");
      for (let number = 1; number <= 45; number++) await ben.submit("New message", `${SECRET} ${number}`);
      await expectText(ben, ".messages p", `${SECRET} 45`);
      setOffline(false);
      await run(ben.tab, `dispatchEvent(new Event("online"))`);
      await expectText(ann, ".toolbar", "45 new");
      await expectText(ann, ".lattice-arrived", `${SECRET} 45`);
      await ann.follow("Chats");
      await expectText(ann, ".chats", /Ben\s+45 new/);
      await look("chats");

      await ann.follow("New message");
      await expectText(ann, ".messages p", `${SECRET} 45`);
      await expectText(ann, ".chats section", /Ben$/);
      expect(await ann.property(".messages", "children.length")).toBeLessThan(45);
      await until(async () => {
        await ann.with(".messages", "found.scrollTop = -found.scrollHeight");
        expect(await ann.text(".messages p:last-child")).toMatch(/ 1$/);
      });
    });

    it("the chat works in a second tab, and after a reload", async () => {
      const page = ann.tab as Page;
      const secondTab = new Person(await open(page.url()));
      await secondTab.submit("New message", `${SECRET}, I am here`);
      for (const person of [ann, ben]) await expectText(person, ".messages p", "I am here");
      await page.reload();
      await expectText(ann, ".messages p", "I am here");
      await ben.submit("New message", `${SECRET}, so am I`);
      for (const person of [ann, secondTab]) await expectText(person, ".messages p", "so am I");
      for (const person of [ann, secondTab]) await expectText(person, ".lattice-arrived", "so am I");
      await secondTab.tab.close();
      await look("chat");
      const desktop = page.viewportSize()!;
      await page.setViewportSize(PHONE);
      expect(await ann.property("html", "scrollWidth")).toBeLessThanOrEqual(PHONE.width);
      await look("phone-chat");
      await page.setViewportSize(desktop);
    });

    it("Cara sees nothing of the chat, and no browser has stored its text", async () => {
      const { pathname } = new URL((ann.tab as Page).url());
      const link = await ann.screens.invite();
      const cara = await arrive(link.replace(annSite.url(), caraSite.url()), "Cara");
      await expectText(cara, ".board", "Tidy up");
      await cara.tab.goto(new URL(pathname, caraSite.url()).href);
      await expectText(cara, ".chats", /^Chats\s+Ann\s+Ben$/);
      await until(async () => expect(await run(cara.tab, DUMP_STORAGE)).toContain("$sealed"));
      for (const { tab } of [ann, ben, cara]) {
        await until(async () => expect(await run(tab, PREVIEW)).toContain("Cara"));
        expect(await run(tab, DUMP_STORAGE)).not.toMatch(plainOrHex(SECRET));
      }
      await cara.tab.close();
      for (const person of [ann, ben]) await person.follow("Board");
      await until(async () => expect(await run(ann.tab, PREVIEW)).toMatch(plainOrHex("Tidy up")));
      await ben.click("Login is slow");
    });
  }

  it("refuses an empty title", async () => {
    await ann.click("Tidy up");
    await ann.fill("Title", "");
    await until(async () =>
      expect(await ann.text("article [role=alert]")).toContain("An issue needs a title."),
    );
  });

  it("shows all of a long title, and refuses one of spaces", async () => {
    const title = "Tidy up the garage, the attic and the shed behind the house before the winter comes";
    await ann.fill("Title", title);
    await expectText(ben, ".board", title);
    const [isCut] = await ann.screens.all<boolean>(
      TITLE,
      "scrollWidth > each.clientWidth || each.scrollHeight > each.clientHeight",
    );
    expect(isCut).toBe(false);
    await ann.fill("Title", "   ");
    await expectText(ann, "article", /Title not saved[^]*An issue needs a title./);
  });

  it("Ben becomes a reader, and is then removed", async () => {
    await ann.screens.open("Members", "Ben", "Reader", "Change role");
    await ann.screens.sees("This also ends the invite link");
    await ann.screens.click("Change role anyway");
    await ben.screens.sees("You can read, but not edit.");
    await until(async () => expect(await ben.property(TITLE, "readOnly")).toBe(true));
    await until(async () => expect(await ben.property(".tiptap", "isContentEditable")).toBe(false));
    expect(await ben.text(".grip")).toBe("");
    await ann.screens.open("Members", "Ben", "Remove from the team", "Remove Ben");
    await expectText(ben, "header", "Not syncing");
    await ann.screens.closeDialogs();
    expect(await ann.text("body > [role=alert]")).toBe("");
  });

  if (engine === chromium) {
    it("both keep their chat, which Ann can no longer write to", async () => {
      await ann.follow("Chats", "Ben");
      await expectText(ann, ".chats article", /so am I[^]*Ben is no longer in the team.$/);
      await ben.follow("Chats", "Ann");
      await expectText(ben, ".messages p", "so am I");
    });
  }

  it("shows why a link does not work", async () => {
    await run(ann.tab, `location.hash = "lattice1nonsense"`);
    await expectText(ann, "body > [role=alert]", /invite|link/);
  });

  it("a second team takes the saved token without a question", async () => {
    await ann.knowToken("");
    await ann.screens.open("Teams", "New team");
    await ann.screens.submit("Team name", "Second");
    await expectText(ann, "header", "Second");
  });
});
