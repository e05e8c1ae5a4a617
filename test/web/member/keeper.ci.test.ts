/** A team of pages that has only a keeper. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { seedIn } from "../../../packages/sdk/browser/src/identity-text.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { failure, run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";
import { tapFrames } from "./frame-tap.ts";
import { filesBelow, readableWith } from "./kept-logs.ts";

const OPEN = `team = await lattice.open(); data = await team.child("data");`;
const IN_SYNC = `for await (const { isInSync } of team.watchStatus()) if (isInSync) break;`;
/** Large enough to be a file, in one chunk. */
const fileOf = (word: string): string => `new Blob(["${word} ".repeat(${Math.ceil(600_000 / word.length)})])`;

describeInBrowser("a team of pages with only a keeper", () => {
  const site = new Site();
  const ann = new Profile({ canGoOffline: true });
  const ben = new Profile();
  const received = tapFrames();
  const logged: string[] = [];
  const seeds: Uint8Array[] = [];
  const keeper = new KeeperForPages(() => ({
    metrics: { port: 0 },
    log: (...line) => void logged.push(JSON.stringify(line)),
  }));
  let page: Page;
  let token = "";
  let invite = "";
  let link = "";
  let phrase = "";
  let metrics = "";

  async function noteSeed(): Promise<void> {
    seeds.push(seedIn(await run(page, "return lattice.exportIdentity()"), undefined));
  }

  beforeAll(() => void (token = keeper.token()));

  it("leaves nothing of a team that the keeper refuses, or whose page is reloaded before it answers", async () => {
    page = await ann.open(site.url());
    expect(await run(page, "return lattice.listStores()")).toEqual([]);
    const expired = keeper.token({ expiresInMs: 1 });
    expect(await failure(page, `lattice.create({ name: "secret-team", token: "${expired}" })`)).toMatch(
      /^permission-denied: the keeper refuses: the token has expired/,
    );
    expect(await run(page, "return lattice.listStores()")).toEqual([]);
    // The page dials when its stores are on disk, and this socket never opens.
    await run(
      page,
      `await new Promise((dialled) => {
        WebSocket = class extends EventTarget { constructor() { super(); dialled(); } close() {} };
        lattice.create({ name: "secret-team", token: "${token}" }).catch(() => undefined);
      })`,
    );
    await page.reload();
    expect(await run(page, "return lattice.listStores()")).toEqual([]);
    expect(keeper.running.figures().teamCount).toBe(0);
  });

  it("Ann creates one team from two tabs at once", async () => {
    const second = await ann.open(site.url());
    phrase = await run(page, "return lattice.newPhrase()");
    const create = `team = await lattice.create({ name: "secret-team", token: "${token}", phrase: "${phrase}" }); return team.id`;
    const [id, again] = await Promise.all([run(page, create), run(second, create)]);
    expect(again).toBe(id);
    await run(second, "await team.close()");
    await second.close();
    expect(await run(page, "return lattice.listStores()")).toMatchObject([
      { id, name: "secret-team", isEncrypted: true },
      { parent: id, name: "data", isEncrypted: true },
    ]);
    expect(keeper.running.figures().teamCount).toBe(1);
  });

  it("she writes offline, and after a reload the keeper gets her file unasked", async () => {
    await run(
      page,
      `data = await team.child("data"); await team.renamePerson("Annabel"); await team.rename("secret-laptop");
      await data.put("secret-key", "secret-value"); await data.freeFiles(); await team.confirmed();
      await data.close(); await team.close()`,
    );
    await ann.setOffline(true);
    await run(page, `${OPEN} await data.putFile("secret-file", ${fileOf("secret-content")})`);
    expect(await failure(page, "team.invite()")).toMatch(/^unavailable: an invite needs the team's keeper/);
    await page.goto("about:blank");
    await ann.setOffline(false);
    await page.goto(site.url());
    await run(page, OPEN);
    await until(() =>
      expect(filesBelow(keeper.dataDirectory).some((bytes) => bytes.length > 600_000)).toBe(true),
    );
    await run(page, "await team.confirmed()");
  });

  it("she invites Ben and closes her browser, and he joins, reads and writes", async () => {
    await noteSeed();
    link = await run(page, "return team.link()");
    invite = await run(page, "return team.invite({ page: location.href })");
    await ann.close();
    expect(invite).toContain("#lattice2");
    page = await ben.open(invite);
    const read = `team = await lattice.join(lattice.takeInvite(), { name: "Benedict" }); data = await team.child("data");
      return [team.name, await data.get("secret-key"), (await (await data.getFile("secret-file")).text()).slice(0, 14),
        (await team.people()).map(({ name }) => name).sort()]`;
    expect(await run(page, read)).toEqual([
      "secret-team",
      "secret-value",
      "secret-content",
      ["Annabel", "Benedict"],
    ]);
    await run(page, `await data.put("secret-key-of-ben", "secret-value-of-ben"); await team.confirmed()`);
    await noteSeed();
    await page.close();
  });

  it("Ann comes back to her idle team, removes Ben and writes on", async () => {
    await keeper.stop();
    await keeper.start();
    page = await ann.open(site.url());
    expect(keeper.running.figures().openTeamCount).toBe(0);
    await run(page, `${OPEN} ${IN_SYNC}`);
    expect(await run(page, `return data.get("secret-key-of-ben")`)).toBe("secret-value-of-ben");
    await run(
      page,
      `await team.remove("Benedict"); await data.put("secret-later-key", "secret-later-value");
      await data.putFile("secret-later-file", ${fileOf("secret-later-content")}); await team.confirmed()`,
    );
    const bens = await ben.open(site.url());
    await run(bens, OPEN);
    await until(async () =>
      expect(await run(bens, "return (await team.status()).membership")).toBe("removed"),
    );
    expect(await run(bens, `return data.has("secret-later-key")`)).toBe(false);
    await bens.close();
  });

  it("Ben's seed opens nothing of that in the keeper's copy", async () => {
    await run(page, "await data.close(); await team.close()");
    metrics = await (await fetch(keeper.running.metricsUrl!)).text();
    await keeper.stop();
    const anns = await readableWith(seeds[0]!, keeper.dataDirectory);
    const bens = await readableWith(seeds[1]!, keeper.dataDirectory);
    expect(anns).toMatchObject({
      text: expect.stringContaining("secret-later-value"),
      lockedWriteCount: 0,
      chunkCount: 2,
    });
    expect(bens).toMatchObject({
      text: expect.stringContaining("secret-value"),
      lockedWriteCount: 2,
      chunkCount: 1,
    });
    expect(bens.text).not.toContain("later");
    await keeper.start();
  });

  it("Ann prunes, and a new browser recovers the team with her phrase", async () => {
    await run(page, `${OPEN} ${IN_SYNC} await data.prune(); await team.confirmed()`);
    expect(await run(page, "return (await team.status()).warnings")).toEqual([]);
    await ann.close();
    const recover = `team = await lattice.join("${link}", { phrase: "${phrase}", database: "new", name: "secret-tablet" });
      data = await team.child("data"); await team.confirmed(); return data.get("secret-later-key")`;
    expect(await run(await ben.open(site.url()), recover)).toBe("secret-later-value");
    await ben.close();
    expect([...ann.errors, ...ben.errors]).toEqual([]);
  });

  it("the keeper has seen no key, value, name or content", async () => {
    await keeper.stop();
    const secrets = ["secret-", "Annabel", "Benedict", phrase, ...seeds.map((seed) => Buffer.from(seed))];
    // Each place has one text that is no secret, which shows that the search works there.
    const places = {
      "encrypted:core:kvstore": Buffer.concat(filesBelow(keeper.dataDirectory)),
      "team added": Buffer.from(logged.join()),
      "lattice_keeper_teams 1": Buffer.from(metrics),
      "core:kvstore": Buffer.concat(received),
    };
    for (const [known, bytes] of Object.entries(places))
      expect([known, ...secrets].filter((text) => bytes.includes(text))).toEqual([known]);
    // Both files have passed the tap.
    expect(places["core:kvstore"].length).toBeGreaterThan(1_200_000);
    expect(logged.filter((line) => !line.startsWith('["info"'))).toEqual([]);
  });
});
