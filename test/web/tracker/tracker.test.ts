/** Two people use the built tracker in all three engines, with only a keeper. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { afterAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectAccessible } from "../accessibility.ts";
import { chromium } from "../engines/chromium.ts";
import { describeInEngines, ENGINES } from "../engines/describe-in-engines.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { builtExample, type PageFiles } from "../page-files.ts";
import { Site } from "../site.ts";
import { Line } from "../../harness/line.ts";
import { Person } from "./person.ts";

const build = (): PageFiles => builtExample("tracker");
const TITLE = '[aria-label="Title"]';

const ATTACH = `const canvas = Object.assign(document.createElement("canvas"), { width: 123, height: 45 });
  const bytes = Uint8Array.from(atob(canvas.toDataURL().split(",")[1]), (letter) => letter.charCodeAt(0));
  Object.defineProperty(found, "files", { value: [new File([bytes], "screen.png", { type: "image/png" })] });
  found.dispatchEvent(new Event("change", { bubbles: true }))`;

describeInEngines(
  "the tracker",
  ({ engine, open }) => {
    // Each origin is a member of its own.
    const [annSite, benSite] = [new Site(build), new Site(build)];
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
      await person.submit("Your name", name);
      return person;
    }

    function setOffline(isOffline: boolean): void {
      benSite.isDown = isOffline;
      benLine.setCut(isOffline);
    }

    afterAll(() => benLine.close());

    it("Ann creates a team and invites Ben, who sees her and her issue", async () => {
      ann = new Person(await open(annSite.url()));
      await ann.fill("Keeper token", keeper.token());
      await ann.submit("Team name", "Acme");
      await ann.submit("Your name", "Ann");
      await ann.submit("New issue", "Login fails");
      await ann.write("end", "on phones");
      await until(async () => expect(await ann.text("article")).toContain("Saved with the team"));
      await ann.click("Invite");
      await until(async () =>
        expect(await ann.property("dialog [readonly]", "value")).toContain(`${annSite.url()}#`),
      );
      const link = await run<string>(ann.tab, `return document.querySelector("dialog [readonly]").value`);
      ben = await arrive(link.replace(annSite.url(), benSite.url()), "Ben");
      await until(async () => expect(await ben.property(".issues [role=img]", "title")).toBe("Ann"));
      await until(async () => expect(await ann.property("header [role=img]", "title")).toBe("Ben"));
    });

    it("Ben starts offline, and loads the editor and the code for files for the first time", async () => {
      await run(ben.tab, "await navigator.serviceWorker.ready");
      await until(async () => expect(await ben.text(".issues")).toContain("Login fails"));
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
      await ann.fill("Status", "doing");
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
          expect(await person.text("article .note")).toMatch(
            /(?=[^]*Ann: Login hangs)(?=[^]*Ben: Login is slow)/,
          ),
        );
        await until(async () =>
          expect(await person.property(".tiptap", "editor.getText()")).toBe("Only on phones and tablets"),
        );
        await until(async () =>
          expect(await person.text(".issues small")).toMatch(/^doing\s+bug\s+urgent\s+conflict$/),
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
        for (const colorScheme of ["light", "dark"] as const) {
          await page.emulateMedia({ colorScheme });
          await expectAccessible({ page });
        }
      });
    }

    it("Ann ends the conflict, and takes back a deletion", async () => {
      await ann.click("Ben: Login is slow");
      for (const person of [ann, ben]) {
        await until(async () => expect(await person.text("article .note")).toBe(""));
        await until(async () => expect(await person.property(TITLE, "value")).toBe("Login is slow"));
      }
      await ann.click("Delete");
      await until(async () => expect(await ben.text()).toContain("No issues."));
      await ann.click("Undo");
      await until(async () => expect(await ben.property(TITLE, "value")).toBe("Login is slow"));
    });

    it("the list filters and sorts, and an empty title is refused", async () => {
      await ann.submit("New issue", "Tidy up");
      await until(async () => expect(await ann.text(".issues")).toMatch(/^Tidy up[^]*Login/));
      await ann.fill("Sort by", "title");
      await until(async () => expect(await ann.text(".issues")).toMatch(/^Login[^]*Tidy up/));
      await ann.fill("Any label", "bug");
      await until(async () => expect(await ann.text(".issues")).not.toContain("Tidy up"));
      await ann.fill("Title", "");
      await until(async () =>
        expect(await ann.text("article [role=alert]")).toContain("An issue needs a title."),
      );
    });

    it("Ben becomes a reader, and is then removed", async () => {
      await ann.fill("Role of Ben", "reader");
      await until(async () => expect(await ben.text("header")).toContain("You can read, but not edit."));
      await until(async () => expect(await ben.property(TITLE, "readOnly")).toBe(true));
      await until(async () => expect(await ben.property(".tiptap", "isContentEditable")).toBe(false));
      await ben.click("Add a device");
      await until(async () =>
        expect(await ben.property("dialog [readonly]", "value")).toContain("#lattice2"),
      );
      await ann.with('[aria-label="Remove Ben"]', "confirm = () => true; found.click()");
      await until(async () => expect(await ben.text("header")).toContain("You are no longer a member."));
      expect(await run(ann.tab, `return document.getElementById("error").textContent`)).toBe("");
    });

    it("shows why a link does not work", async () => {
      await run(ann.tab, `location.hash = "lattice1nonsense"`);
      await until(async () => expect(await ann.text("#error")).toContain("invite"));
    });
  },
  ENGINES,
);
