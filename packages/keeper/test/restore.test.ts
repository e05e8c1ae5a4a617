import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { CHUNK_BYTES, equalBytes, say, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import {
  createTeam,
  DAY_MS,
  eventually,
  get,
  getFile,
  Hosting,
  invite,
  kept,
  put,
  putFile,
  redeem,
} from "./hosting.ts";

const CONTENT = utf8("the content of a file. ".repeat(CHUNK_BYTES / 16));

describe("a keeper that has lost a team", () => {
  async function lose(hosting: Hosting, aheadMs: number) {
    const keeper = hosting.keeper();
    let ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    await putFile(ann, root, "file", CONTENT);
    await kept(ann, root);
    await Promise.all([ann.close(), keeper.close()]);
    rmSync(hosting.directoryOf("keeper"), { recursive: true });
    hosting.aheadMs = aheadMs;
    const empty = hosting.keeper();
    ann = await hosting.node("ann");
    return { ann, root: ann.open("team"), empty };
  }

  it("gets it again unasked, while the token is valid", async () => {
    await using hosting = new Hosting();
    const { ann, root, empty } = await lose(hosting, 0);
    await eventually(() => empty.figures().usedBytes > CONTENT.length);
    await kept(ann, root);
    expect(ann.warnings()).toEqual([]);
  });

  it("needs an admin once the token has expired, and counts as no copy until then", async () => {
    await using hosting = new Hosting();
    const { ann, root, empty } = await lose(hosting, 2 * DAY_MS);
    await ann.sync(root);
    expect(ann.warnings().map((line) => say(line))).toContainEqual(
      expect.stringMatching(/keeper \w{8} does not have the store/),
    );
    expect(await ann.custody.report(root)).toMatchObject({ onlyHereFileCount: 1 });
    await (await ann.keepers()).add(root, { token: hosting.token() });
    await kept(ann, root);
    expect(empty.figures().usedBytes).toBeGreaterThan(CONTENT.length);
  });
});

describe("a keeper that is restored from a backup", () => {
  it("hears again of a newcomer that only it has met", async () =>
    expect(await forksAfterRestore({ hasInvite: true })).toBe(0));
  it("does so too if it has forgotten the invite", async () =>
    expect(await forksAfterRestore({ hasInvite: false })).toBe(0));

  it("lets nobody in with an expired invite", async () => {
    await using hosting = new Hosting();
    const { ben, bens } = await restore(hosting, { hasInvite: true, aheadMs: 8 * DAY_MS });
    // All but the first have an appeal.
    for (const _ of [1, 2, 3, 4]) expect((await ben.sync(bens)).map(({ same }) => same)).not.toContain(true);
  });

  async function restore(hosting: Hosting, { hasInvite = true, aheadMs = 0 }) {
    const [directory, backup] = [hosting.directoryOf("keeper"), hosting.directoryOf("backup")];
    let keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    const early = hasInvite ? await invite(ann, root) : undefined;
    await keeper.close();
    cpSync(directory, backup, { recursive: true });
    keeper = hosting.keeper();
    const token = early ?? (await invite(ann, root));
    await ann.close();
    const ben = await hosting.node("ben");
    const bens = await redeem(ben, token);
    await put(bens, "a", "1");
    await kept(ben, bens);
    await keeper.close();
    rmSync(directory, { recursive: true });
    renameSync(backup, directory);
    hosting.aheadMs = aheadMs;
    hosting.keeper();
    return { ben, bens };
  }

  /** Resolves when Ann has the write of the newcomer. */
  async function forksAfterRestore(how: { hasInvite: boolean }) {
    await using hosting = new Hosting();
    const { ben, bens } = await restore(hosting, how);
    await eventually(async () => (await ben.sync(bens)).some(({ same }) => same));
    expect(ben.warnings()).toEqual([]);
    await ben.close();
    const ann = await hosting.node("ann");
    await eventually(async () => (await get(ann.open("team"), "a")) === "1");
    return ann.open("team").status().forkCount;
  }
});

describe("a keeper with a damaged file", () => {
  it("finds that within a week, logs it, and gets the file again", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    await putFile(ann, root, "file", CONTENT);
    await kept(ann, root);
    const directory = hosting.directoryOf("keeper");
    const isChunk = (path: string): boolean => /files.*[0-9a-f]{64}$/.test(path);
    const chunk = readdirSync(directory, { recursive: true, encoding: "utf8" })
      .filter(isChunk)
      .map((path) => join(directory, path))
      .find((path) => statSync(path).size > CHUNK_BYTES)!;
    const sound = readFileSync(chunk);
    writeFileSync(chunk, new Uint8Array(sound.length));

    hosting.aheadMs = 8 * DAY_MS;
    hosting.tick();
    await eventually(() => existsSync(chunk) && readFileSync(chunk).equals(sound));
    expect(hosting.warnings).toEqual([expect.stringContaining("damaged")]);
    const token = await invite(ann, root);
    await ann.close();
    const ben = await hosting.node("ben");
    expect(equalBytes(await getFile(ben, await redeem(ben, token), "file"), CONTENT)).toBe(true);
  });
});
