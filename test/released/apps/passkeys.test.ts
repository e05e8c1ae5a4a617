/** A passkey's box is stored data. Release 0.5 is the first with passkeys. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { freePorts } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { newKeeper } from "../../harness/daemons/index.ts";
import { releasesFrom, sampleOf } from "../../harness/releases/index.ts";
import { until } from "../../harness/until.ts";
import { addAuthenticator } from "../../web/authenticator.ts";
import { describeInBrowser } from "../../web/browser.ts";
import { run } from "../../web/in-tab.ts";
import { appPage } from "../../web/page-files.ts";
import { Profile } from "../../web/profile.ts";
import { Site } from "../../web/site.ts";

const APP = join(import.meta.dirname, "passkeys.program.ts");
const TITLES = `const both = [await app.resume(), await app.account.open()];
  return Promise.all(both.map(async ({ tables }) => (await tables.notes.list()).map(({ title }) => title)))`;

describe.each(sampleOf(releasesFrom("0.5")))("beside release %s", (release) => {
  describeInBrowser("a passkey", () => {
    const site = new Site(() => new Map());
    const browser = new Profile();

    it("of the released page and keeper signs in after their update, and a new one signs in on the released page", async () => {
      const releasedFiles = await appPage(APP, release);
      // A keeper takes the next port too.
      const [pagePort] = await freePorts(2);
      const forPages = { hasBrowsers: true, flags: [`--browser-port=${pagePort!}`] };
      const oldKeeper = newKeeper({ ...forPages, release });
      await oldKeeper.start();
      const token = await oldKeeper.token();
      site.files = releasedFiles;
      const page = await browser.open(site.url());
      const session = await page.context().newCDPSession(page);
      await addAuthenticator(session, { hasPrf: true });
      const phrase = await run<string>(
        page,
        `keeperToken = "${token}"; team = await app.create({ name: "Acme", token: keeperToken });
        await team.tables.notes.insert({ title: "shared" }); await team.confirmed();
        own = await app.account.open(); await own.tables.notes.insert({ title: "private" });
        return app.account.showPhrase()`,
      );
      await addPasskey(page, { phrase, passkeyCount: 1 });

      /** The authenticator belongs to the tab, so the tab stays and loses its storage. */
      const signInOnEmptyPage = async (): Promise<void> => {
        await page.goto("about:blank");
        await session.send("Storage.clearDataForOrigin", {
          origin: new URL(site.url()).origin,
          storageTypes: "all",
        });
        await page.goto(site.url());
        expect(await run(page, `keeperToken = "${token}"; return (await app.resume()) === undefined`)).toBe(
          true,
        );
        expect(await run(page, "return (phrase = await app.account.phraseFromPasskey())")).toBe(phrase);
        expect(await run(page, "return app.recover({ phrase })")).toEqual([]);
        await until(async () => expect(await run(page, TITLES)).toEqual([["shared"], ["private"]]));
      };

      await page.goto("about:blank");
      await oldKeeper.stop();
      await newKeeper({ ...forPages, directory: oldKeeper.dataDirectory, port: oldKeeper.port }).start();
      site.files = await appPage(APP);
      await signInOnEmptyPage();

      // Another password manager lacks the first passkey, so only today's box can open.
      await session.send("WebAuthn.disable");
      await addAuthenticator(session, { hasPrf: true });
      await addPasskey(page, { phrase, passkeyCount: 2 });
      site.files = releasedFiles;
      await signInOnEmptyPage();
      expect(browser.errors).toEqual([]);
    });
  });
});

/** Resolves when the keeper has the box, and all private rows. */
async function addPasskey(
  page: Page,
  { phrase, passkeyCount }: { phrase: string; passkeyCount: number },
): Promise<void> {
  expect(await run(page, `return app.account.addPasskey({ phrase: "${phrase}" })`)).toEqual([]);
  await run(page, "await (await app.account.open()).confirmed()");
  await until(async () =>
    expect(await run(page, "return app.account.status.ready()")).toMatchObject({
      isSaved: true,
      passkeyCount,
    }),
  );
}
