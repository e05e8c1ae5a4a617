/** Two people use the built tracker, with only a keeper. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { afterAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectAccessibleInThemes } from "../accessibility.ts";
import { agedFiles } from "../aged-files.ts";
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
  // Ann and Ben have the oldest supported browser, which Chromium can imitate.
  const oldest = engine === chromium ? () => agedFiles(build()) : build;
  // Each origin is a member of its own.
  const annSite = new Site(oldest);
  const benSite = new Site(oldest);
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

  /** Checks Ann's screen. `LATTICE_WEB_PICTURES=FOLDER` saves it. */
  async function look(name: string): Promise<void> {
    if (engine !== chromium) return;
    const page = ann.tab as Page;
    await expectAccessibleInThemes({ page }, "light", async (theme) => {
      if (pictures) await page.screenshot({ path: `${pictures}/tracker-${name}-${theme}.png` });
    });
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
    if (engine === chromium) {
      const [worker] = (ann.tab as Page).workers();
      expect(await worker!.evaluate("`${[].keys().map}${Map.groupBy}${AbortSignal.any}`")).not.toContain(
        "native",
      );
    }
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

  if (engine === chromium) {
    it("Ben writes to Ann offline, who gets a notice and a count", async () => {
      // Ben's node has never run the code of circles, so that comes from the service worker.
      setOffline(true);
      await ben.tab.goto(`${benSite.url()}chats`);
      await ben.follow("Ann");
      for (let number = 1; number <= 3; number++) await ben.submit("New message", `${SECRET} ${number}`);
      await expectText(ben, ".messages p", `${SECRET} 3`);
      setOffline(false);
      await run(ben.tab, `dispatchEvent(new Event("online"))`);
      await expectText(ann, ".toolbar", "3 new");
      await expectText(ann, ".lattice-arrived", `${SECRET} 3`);
      await ann.follow("Chats");
      await expectText(ann, ".chats", /Ben\s+3 new/);
      await look("chats");

      await ann.follow("New message");
      await expectText(ann, ".messages p", `${SECRET} 3`);
      await expectText(ann, ".chats section", /Ben$/);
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
    });
  }

  it("shows why a link does not work", async () => {
    await run(ann.tab, `location.hash = "lattice1nonsense"`);
    await expectText(ann, "body > [role=alert]", /invite|link/);
  });
});
