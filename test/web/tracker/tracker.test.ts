/** Two people use the built tracker in all three engines, with only a keeper. Each test continues from the previous one. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { keeperToken, openKeeper, type RunningKeeper } from "../../../packages/runtime/src/keeper/index.ts";
import { freePort } from "../../harness/daemons/index.ts";
import { expectAccessible } from "../accessibility.ts";
import { chromium } from "../engines/chromium.ts";
import { run, type RunningBrowser } from "../engines/engine.ts";
import { firefox } from "../engines/firefox.ts";
import { webkit } from "../engines/webkit.ts";
import { Site } from "../site.ts";
import { Line } from "./line.ts";
import { Person } from "./person.ts";

const BUILD = join(import.meta.dirname, "../../../examples/tracker/dist");
const TITLE = '[aria-label="Title"]';

const ATTACH = `const canvas = Object.assign(document.createElement("canvas"), { width: 123, height: 45 });
  const bytes = Uint8Array.from(atob(canvas.toDataURL().split(",")[1]), (letter) => letter.charCodeAt(0));
  Object.defineProperty(found, "files", { value: [new File([bytes], "screen.png", { type: "image/png" })] });
  found.dispatchEvent(new Event("change", { bubbles: true }))`;

/* oxlint-disable vitest/expect-expect -- the methods of Person assert */
for (const engine of [chromium, firefox, webkit])
  describe.skipIf(!engine.isInstalled)(`the tracker in ${engine.name}`, () => {
    // Each origin is a member of its own.
    const [annSite, benSite] = [new Site(BUILD), new Site(BUILD)];
    let home = "";
    let browser: RunningBrowser;
    let keeper: RunningKeeper;
    let benLine: Line;
    let ann: Person;
    let ben: Person;

    async function arrive(link: string, name: string): Promise<Person> {
      const person = new Person(await browser.newTab());
      await person.tab.goto(link);
      await person.submit("Your name", name);
      return person;
    }

    function setOffline(isOffline: boolean): void {
      benSite.isDown = isOffline;
      benLine.setCut(isOffline);
    }

    beforeAll(async () => {
      home = mkdtempSync(join(tmpdir(), "lattice-tracker-"));
      const port = await freePort();
      benLine = new Line(port);
      const address = await benLine.listen();
      benSite.policy = `connect-src 'self' ${address}`;
      keeper = await openKeeper({
        dataDirectory: join(home, "keeper"),
        listen: [{ host: "127.0.0.1", port: 0 }],
        announce: [address],
        browsers: { port, carriers: ["websocket"] },
      });
      annSite.policy = `connect-src 'self' ws://127.0.0.1:${port}`;
      browser = await engine.start(home);
    });
    afterAll(async () => {
      await browser.close();
      benLine.close();
      await keeper.close();
      rmSync(home, { recursive: true, force: true, maxRetries: 5 });
    });

    it("Ann creates a team and invites Ben, who sees her and her issue", async () => {
      ann = new Person(await browser.newTab());
      await ann.tab.goto(annSite.url());
      await ann.fill(
        "Keeper token",
        keeperToken({ dataDirectory: join(home, "keeper"), account: "tracker" }),
      );
      await ann.submit("Team name", "Acme");
      await ann.submit("Your name", "Ann");
      await ann.submit("New issue", "Login fails");
      await ann.write("end", "on phones");
      await ann.expectText("article").toContain("Saved with the team");
      await ann.click("Invite");
      await ann.expect("dialog [readonly]", "value").toContain(`${annSite.url()}#`);
      const link = await run<string>(ann.tab, `return document.querySelector("dialog [readonly]").value`);
      ben = await arrive(link.replace(annSite.url(), benSite.url()), "Ben");
      await ben.expect(".issues [role=img]", "title").toBe("Ann");
      await ann.expect("header [role=img]", "title").toBe("Ben");
    });

    it("Ben starts offline, and loads the editor and the code for files for the first time", async () => {
      await run(ben.tab, "await navigator.serviceWorker.ready");
      await ben.expectText(".issues").toContain("Login fails");
      setOffline(true);
      await ben.tab.goto(`${benSite.url()}?offline`);
      await ben.click("Login fails");
      await ben.expectText("header").toContain("Offline");
      await ben.expectText(".tiptap").toContain("on phones");
      await ben.with("[type=file]", ATTACH);
      await ben.expect("article img", "naturalWidth").toBe(123);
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
      await ben
        .expectText("article")
        .toMatch(/Only on this device[^]*on phones and tablets[^]*Seen on the train/);
      await ann.expectText("article").toContain("Saved with the team");
    });

    it("online again, everything merges, and the title is a conflict", async () => {
      setOffline(false);
      await run(ben.tab, `dispatchEvent(new Event("online"))`);
      for (const person of [ann, ben]) {
        await person
          .expectText("article .note")
          .toMatch(/(?=[^]*Ann: Login hangs)(?=[^]*Ben: Login is slow)/);
        await person.expect(".tiptap", "editor.getText()").toBe("Only on phones and tablets");
        await person.expectText(".issues small").toMatch(/^doing\s+bug\s+urgent\s+conflict$/);
        await person.expectText(".comment").toMatch(/^Ben [^]*Seen on the train$/);
        await person.expect("article img", "naturalWidth").toBe(123);
        await person.expectText("article").toContain("Saved with the team");
      }
    });

    if (engine === chromium) {
      it("is accessible, and shows the cursors of others", async () => {
        const page = ann.tab as Page;
        await page.getByRole("textbox", { name: "Description" }).click();
        await ben.expectText(".collaboration-carets__label").toBe("Ann");
        for (const colorScheme of ["light", "dark"] as const) {
          await page.emulateMedia({ colorScheme });
          await expectAccessible({ page });
        }
      });
    }

    it("Ann ends the conflict, and takes back a deletion", async () => {
      await ann.click("Ben: Login is slow");
      for (const person of [ann, ben]) {
        await person.expectText("article .note").toBe("");
        await person.expect(TITLE, "value").toBe("Login is slow");
      }
      await ann.click("Delete");
      await ben.expectText().toContain("No issues.");
      await ann.click("Undo");
      await ben.expect(TITLE, "value").toBe("Login is slow");
    });

    it("the list filters and sorts, and an empty title is refused", async () => {
      await ann.submit("New issue", "Tidy up");
      await ann.expectText(".issues").toMatch(/^Tidy up[^]*Login/);
      await ann.fill("Sort by", "title");
      await ann.expectText(".issues").toMatch(/^Login[^]*Tidy up/);
      await ann.fill("Any label", "bug");
      await ann.expectText(".issues").not.toContain("Tidy up");
      await ann.fill("Title", "");
      await ann.expectText("article [role=alert]").toContain("An issue needs a title.");
    });

    it("Ben becomes a reader, and is then removed", async () => {
      await ann.fill("Role of Ben", "reader");
      await ben.expectText("header").toContain("You can read, but not edit.");
      await ben.expect(TITLE, "readOnly").toBe(true);
      await ben.expect(".tiptap", "isContentEditable").toBe(false);
      await ben.click("Add a device");
      await ben.expect("dialog [readonly]", "value").toContain("#lattice2");
      await ann.with('[aria-label="Remove Ben"]', "confirm = () => true; found.click()");
      await ben.expectText("header").toContain("You are no longer a member.");
      expect(await run(ann.tab, `return document.getElementById("error").textContent`)).toBe("");
    });

    it("shows why a link does not work", async () => {
      await run(ann.tab, `location.hash = "lattice1nonsense"`);
      await ann.expectText("#error").toContain("invite");
    });
  });
