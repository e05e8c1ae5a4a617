/** What the pages of each release have stored in a browser. The README in `../data` tells their story. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { IN_PROCESS, SharedStore, startNode } from "../../harness/daemons/index.ts";
import { releasesFrom, type Release } from "../../harness/releases/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../../web/browser.ts";
import { run } from "../../web/in-tab.ts";
import { appPage } from "../../web/page-files.ts";
import { Site } from "../../web/site.ts";
import { RecordedPages } from "./recorded-pages.ts";

const GO_ONLINE = `dispatchEvent(new Event("online"))`;

const OPEN_STORES = `options = { worker: () => new Worker("/worker.program.js", { type: "module" }) };
  notes = await lattice.open("notes", options); drafts = await notes.child("drafts")`;
const READ_STORES = `const all = async (store) => Object.fromEntries(await Array.fromAsync(store.entries({ prefix: store === notes ? "k" : "" })));
  return { key: await lattice.publicKey(options), notes: await all(notes), drafts: await all(drafts),
    hasLarge: await notes.get("large") === "large ".repeat(60_000),
    hasPhoto: await (await notes.getFile("photo")).text() === "photo ".repeat(200_000),
    warnings: (await notes.status()).warnings }`;
const DRAFTS = Object.fromEntries(Array.from({ length: 71 }, (_, at) => [`d${at}`, `draft ${at}`]));

const READ_ISSUES = `return Promise.all((await team.tables.issues.list()).map(async ({ id, title, labels, description, scan }) => {
  const opened = await description.open();
  const text = opened.doc.getText("text").toString();
  await opened.close();
  return [id, title, labels.join(), text, await (await scan?.blob())?.text() ?? ""];
}))`;
/** Ben has deleted the first. The last six are long. */
const NOTES = Array.from({ length: 70 }, (_, at) => `${at} `.repeat(at < 64 ? 1 : 3000)).slice(1);
const ANNS_ISSUES = [
  ["1", "synced", "bug,late", "before and after, typed last", "first scan"],
  ["2", "from Ben", "", "", ""],
  ["3", "offline", "", "", "second scan"],
  ["4", "inserted last", "", "", ""],
];
const BENS_ISSUES = [
  ["1", "synced", "bug", "before", "first scan"],
  ["2", "changed by Ben", "", "", ""],
];
const MERGED_ISSUES = [...ANNS_ISSUES.with(1, BENS_ISSUES[1]!), ["5", "today", "", "", ""]];

describeInBrowser("a site that is updated", () => {
  const memberSite = new Site();
  const appSite = new Site(() => appPage(join(import.meta.dirname, "app.program.ts")));
  const recordings = new RecordedPages();

  it.each(releasesFrom("0.2"))(
    "has the keys and files of %s, and the oldest hands over its last writes",
    async (release) => {
      const recording = recordings.of(release);
      const page = await recording.open(memberSite, "member");
      const notes = { k0: "from the node", k1: "synced", k2: "offline" };
      const key = recording.facts.memberKey;
      const whole = { key, notes, drafts: DRAFTS, hasLarge: true, hasPhoto: true, warnings: [] };
      expect(await run(page, `${OPEN_STORES}; ${READ_STORES}`)).toEqual(whole);
      if (release !== "0.2") return;

      // This value is so large that the journal of the release becomes a run.
      await run(page, `await notes.put("k4", "today"); await notes.put("later", "later ".repeat(60_000))`);
      await page.reload();
      const afterWrite = { ...whole, notes: { ...notes, k4: "today" } };
      expect(await run(page, `${OPEN_STORES}; ${READ_STORES}`)).toEqual(afterWrite);

      const node = await recording.startNode();
      await run(page, `${GO_ONLINE}; await notes.confirmed(); await drafts.confirmed()`);
      const onNode = new SharedStore(node, "notes");
      expect(await onNode.answer("list k")).toMatch(/k1 +synced\nk2 +offline\nk4 +today$/);
      expect((await onNode.answer("get photo")) === "photo ".repeat(200_000).trim()).toBe(true);
      expect(await new SharedStore(node, "drafts").answer("get d70")).toBe("draft 70");
      await onNode.answer("store verify");
    },
  );

  it.each(releasesFrom("0.3"))(
    "has the tables and the last typing of %s, and the oldest merges them",
    async (release) => {
      const recording = recordings.of(release);
      const { facts } = recording;
      const ann = await recording.open(appSite, "ann");
      const ben = await recording.open(appSite, "ben");
      for (const [page, name, issues] of [
        [ann, "Ann", ANNS_ISSUES],
        [ben, "Ben", BENS_ISSUES],
      ] as const) {
        const resume = "team = await app.resume(); return [team.id, (await team.me.ready()).name]";
        expect(await run(page, resume)).toEqual([facts.teamId, name]);
        await expectRows(page, issues);
      }
      await expectPrivateData(release, { ann, ben });
      if (release !== "0.3") return;

      await run(ann, `await team.tables.issues.insert({ id: "5", title: "today" }); await team.flush()`);
      await ann.reload();
      await run(ann, "team = await app.resume()");
      const keeper = await recording.startKeeper();
      await Promise.all([ann, ben].map((page) => run(page, `${GO_ONLINE}; await team.confirmed()`)));
      for (const page of [ann, ben]) await expectRows(page, MERGED_ISSUES);

      // A page cannot verify its copy, so a node gets it.
      const node = await startNode(IN_PROCESS);
      await node.answer("team", "join", (await run<string>(ann, "return team.invite()")).split("#")[1]!);
      await new SharedStore(node, "app-tables").shows("count issues", /^5$/);
      await new SharedStore(node, "Acme").answer("store verify");
      expect(await keeper.answer("keeper", "verify")).toBe("ok");
    },
  );

  it.each(releasesFrom("0.5"))("signs in with a passkey of %s, in an empty browser", async (release) => {
    const recording = recordings.of(release);
    const { facts } = recording;
    const [page, keeper] = await Promise.all([recording.open(appSite), recording.startKeeper()]);
    // Chromium's virtual authenticator cannot import the key of a `prf`, so the page gets the recorded answer.
    await run(
      page,
      `keeperToken = "${await keeper.token()}";
      const { input, secret, userHandle, authenticatorData } = ${JSON.stringify(facts.passkey)};
      const bufferOf = (hex) => Uint8Array.from(hex.match(/../g), (byte) => parseInt(byte, 16)).buffer;
      navigator.credentials.get = async ({ publicKey }) => {
        if (indexedDB.cmp(publicKey.extensions.prf.eval.first, bufferOf(input)) !== 0) return null;
        return {
          response: { userHandle: bufferOf(userHandle), authenticatorData: bufferOf(authenticatorData) },
          getClientExtensionResults: () => ({ prf: { results: { first: bufferOf(secret) } } }),
        };
      }`,
    );
    expect(await run(page, "return (phrase = await app.account.phraseFromPasskey())")).toBe(facts.phrase);
    expect(await run(page, "return app.recover({ phrase })")).toEqual([]);
    await run(page, "team = await app.resume()");
    await expectRows(page, [BENS_ISSUES[0]!, ANNS_ISSUES[1]!]);
    await until(async () => expect(await titlesOf(page, DIARY)).toEqual(["private"]));
  });
});

const DIARY = "(await app.account.open()).tables.diary";

async function expectRows(page: Page, issues: readonly (readonly string[])[]): Promise<void> {
  await until(async () => expect(await run(page, READ_ISSUES)).toEqual(issues));
  expect(await titlesOf(page, "team.tables.notes")).toEqual(NOTES);
  // Before passkeys, Ann has saved no phrase, and is rightly warned of that.
  const warnings = await run<string[]>(page, "return (await team.status.ready()).warnings");
  expect(warnings.filter((warning) => !warning.startsWith("without this device"))).toEqual([]);
}

async function expectPrivateData(release: Release, { ann, ben }: Record<"ann" | "ben", Page>): Promise<void> {
  if (!isFrom("0.4", release)) return;
  expect(await titlesOf(ann, DIARY)).toEqual(["private"]);
  if (!isFrom("0.6", release)) return;
  expect(await titlesOf(ann, `team.circleWith(["Ben"]).tables.messages`)).toEqual(["for Ben"]);
  expect(await titlesOf(ben, `team.circleWith(["Ann"]).tables.messages`)).toEqual(["for Ben"]);
  // Only `localStorage` says that Ann has read the issue of Ben.
  expect(await run(ann, "return (await team.tables.issues.unread().ready()).total")).toBe(0);
}

function titlesOf(page: Page, table: string): Promise<string[]> {
  return run(page, `return (await ${table}.list()).map(({ title }) => title)`);
}

function isFrom(first: Release, release: Release): boolean {
  return releasesFrom(first).includes(release);
}
