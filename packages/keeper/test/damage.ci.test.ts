/** A flipped bit anywhere in a keeper's directory costs no data, and concerns no other team. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@lattice/kernel";
import { equalBytes, toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { effort } from "../../../test/harness/effort.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  get,
  getFile,
  invite,
  put,
  putFile,
  redeem,
  share,
} from "../../../test/harness/nodes/steps.ts";
import { findDamage, readSealed, writeSealed } from "../src/index.ts";
import { createTeam, DAY_MS, IDLE_WAIT_MS, kept, keptTeam } from "./kept-team.ts";

const CONTENT = utf8("content ".repeat(2_000));
const KEYS = Array.from({ length: 200 }, (_, at) => `key ${at}`);

function filesIn(directory: string): string[] {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.flatMap((each) => (each.isFile() ? join(each.parentPath, each.name) : [])).sort();
}

function flip(path: string, at: number, bit = 0): void {
  const bytes = readFileSync(path);
  bytes[at]! ^= 1 << bit;
  writeFileSync(path, bytes);
}

function logOf(directory: string, root: Store): string {
  const team = join(directory, "teams", toHex(root.genesisHash));
  return filesIn(team)
    .filter((path) => path.endsWith("log.db"))
    .find((path) => readFileSync(path).includes(Buffer.from(root.history.genesis.intention.body)))!;
}

/** Flips a bit in every copy of a record that the file has: in its content, or in the length before its key. */
function damageRecord(path: string, root: Store, wseq: number, part: "content" | "length"): void {
  const file = readFileSync(path);
  const { intention, signature } = root.log.at(wseq);
  const body = Buffer.from(intention.body);
  expect(file.includes(body)).toBe(true);
  for (let at = file.indexOf(body); at >= 0; at = file.indexOf(body, at + 1)) {
    const signed = signature && file.subarray(at - 64, at).equals(signature);
    if (part === "content") flip(path, at + body.length - 1);
    else flip(path, at - (signed ? 64 : 0) - 41 - 8 - 8 + 3, 4);
  }
}

async function filled(mesh: Mesh, options: { backupDirectory?: string } = {}) {
  const keeper = mesh.keeper().start(options);
  const ann = await mesh.node("ann");
  const root = await createTeam(ann, mesh.keeper().token());
  for (const key of KEYS) await put(root, key, key);
  const token = await invite(ann, root);
  await kept(mesh, ann, root);
  return { keeper, ann, root, token };
}

async function expectAllKeys(mesh: Mesh, token: string): Promise<void> {
  const store = await redeem(await mesh.node("newcomer"), token);
  expect(await Promise.all(KEYS.map((key) => get(store, key)))).toEqual(KEYS);
}

describe("a flipped bit in the length of a record", () => {
  it("is logged and counted, and a visit of the owner heals it", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root, token } = await filled(mesh);
    await keeper.close();
    damageRecord(logOf(mesh.keeper().directory, root), root, 100, "length");
    await ann.close();
    const again = mesh.keeper().start();
    expect(await again.verify()).toEqual([
      { team: toHex(root.genesisHash), text: expect.stringMatching(/log\.db .*is damaged/) },
    ]);
    expect([again.figures(), mesh.warnings]).toMatchObject([
      { damagedTeamCount: 1, damageCount: 1 },
      [expect.stringContaining("a team is damaged")],
    ]);
    const back = await mesh.node("ann");
    await mesh.until(() => again.figures().damagedTeamCount === 0, IDLE_WAIT_MS);
    await back.close();
    await expectAllKeys(mesh, token);
    expect(await again.verify()).toEqual([]);
  });
});

it.each([
  ["the size of a page", 49],
  ["the number of the second transaction", 4_096 + 24 + 130],
])("a flipped bit in %s of a log costs no record", async (_, at) => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root, token } = await filled(mesh);
  await keeper.close();
  flip(logOf(mesh.keeper().directory, root), at);
  await ann.close();
  expect(await mesh.keeper().start().verify()).toHaveLength(1);
  await expectAllKeys(mesh, token);
});

it("the loss of the root's row closes no store below it", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await keptTeam(mesh);
  const child = await createChild(ann, root);
  await put(await createChild(ann, child, "grandchild"), "k", "v");
  const token = await invite(ann, root);
  await kept(mesh, ann, root);
  await Promise.all([keeper.close(), ann.close()]);
  const path = join(mesh.keeper().directory, "teams", toHex(root.genesisHash), "meta.db");
  const file = readFileSync(path);
  const row = `"genesis":"${toHex(root.genesisHash)}`;
  for (let at = file.indexOf(row); at >= 0; at = file.indexOf(row, at + 1)) flip(path, at);
  const again = mesh.keeper().start();
  const newcomer = await mesh.node("newcomer");
  await redeem(newcomer, token);
  await mesh.until(async () => expect(await get(newcomer.open("grandchild"), "k")).toBe("v"), IDLE_WAIT_MS);
  await mesh.until(() => again.figures().damagedTeamCount === 0, IDLE_WAIT_MS);
  expect(again.figures().damageCount).toBe(1);
});

it("a team that has lost all its databases counts as damaged until a member has sent them", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root, token } = await filled(mesh);
  await Promise.all([keeper.close(), ann.close()]);
  const team = join(mesh.keeper().directory, "teams", toHex(root.genesisHash));
  for (const path of filesIn(team)) if (!path.includes(".json")) rmSync(path);
  const again = mesh.keeper().start();
  await again.verify();
  expect(again.figures().damagedTeamCount).toBe(1);
  const back = await mesh.node("ann");
  await mesh.until(() => again.figures().damagedTeamCount === 0, IDLE_WAIT_MS);
  await back.close();
  await expectAllKeys(mesh, token);
});

it("damage that costs nothing is over without a visit, and a damaged log stays for 30 days", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await filled(mesh);
  await keeper.close();
  const log = logOf(mesh.keeper().directory, root);
  await ann.close();
  flip(join(log, "../../state/state.db"), 24);
  const again = mesh.keeper().start();
  expect([(await again.verify()).length, again.figures().damagedTeamCount]).toEqual([1, 0]);
  await again.close();
  flip(log, 24);
  const team = join(mesh.keeper().directory, "teams", toHex(root.genesisHash));
  for (const name of ["meta.db", "bars.json"]) writeFileSync(join(team, `${name}.damaged-0`), "rot");
  const last = mesh.keeper().start();
  const back = await mesh.node("ann");
  await mesh.until(
    () => last.figures().damageCount > 0 && last.figures().damagedTeamCount === 0,
    IDLE_WAIT_MS,
  );
  await back.close();
  for (const count of [3, 0]) {
    await mesh.until(() => last.figures().openTeamCount === 0, IDLE_WAIT_MS);
    mesh.skip(16 * DAY_MS);
    await last.sweep();
    expect(filesIn(mesh.keeper().directory).filter((path) => path.includes("damaged-"))).toHaveLength(count);
  }
});

it("a part of a file that a read finds damaged comes back from the backup", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root, token } = await filled(mesh, { backupDirectory: mesh.directoryOf("backup") });
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  await Promise.all([keeper.backUp(), ann.close()]);
  const ben = await mesh.node("ben");
  flip(
    filesIn(mesh.keeper().directory).find((path) => /files.[0-9a-f]{64}$/.test(path))!,
    5,
  );
  const store = await redeem(ben, token);
  await mesh.until(async () => equalBytes(await getFile(ben, store, "file"), CONTENT), IDLE_WAIT_MS);
  await mesh.until(() => expect(keeper.figures()).toMatchObject({ damageCount: 1, damagedTeamCount: 0 }));
});

it.each([
  ["a log", /intentions$/],
  ["the list of the stores", /meta\.db$/],
  ["the parts of a file", /files$/],
])("the loss of %s counts as damage, and the backup makes up for it", async (_, pattern) => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const backupDirectory = mesh.directoryOf("backup");
  const { keeper, ann, root, token } = await filled(mesh, { backupDirectory });
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  await Promise.all([keeper.backUp(), ann.close()]);
  await keeper.close();
  const { directory } = mesh.keeper();
  const name = readdirSync(directory, { recursive: true, encoding: "utf8" }).find((each) =>
    pattern.test(each),
  )!;
  rmSync(join(directory, name), { recursive: true });
  const again = mesh.keeper().start({ backupDirectory });
  expect((await again.backUp()).problems).toMatchObject([
    { text: expect.stringMatching(/is missing|lacks/) },
  ]);
  expect([(await again.backUp()).problems, await again.verify()]).toEqual([[], []]);
  await expectAllKeys(mesh, token);
  const newcomer = mesh.device("newcomer").node;
  expect(equalBytes(await getFile(newcomer, newcomer.open("team"), "file"), CONTENT)).toBe(true);
});

it("a damaged record comes back from the backup, although no member has it any more", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const backupDirectory = mesh.directoryOf("backup");
  const { keeper, ann, root, token } = await filled(mesh, { backupDirectory });
  await keeper.backUp();
  await keeper.close();
  damageRecord(logOf(mesh.keeper().directory, root), root, 100, "length");
  await ann.close();
  mesh.keeper().start({ backupDirectory });
  await expectAllKeys(mesh, token);
});

it("a write that only the keeper has outlasts damage to an earlier one", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await filled(mesh);
  const ben = await mesh.node("ben");
  const bens = await share(ann, root, ben);
  mesh.cut(ann, ben);
  const record = root.log.at(100);
  const known = {
    log: { at: () => record },
    history: { genesis: root.history.genesis },
    genesisHash: root.genesisHash,
  } as unknown as Store;
  await ann.close();
  await put(bens, "only there", "v");
  await kept(mesh, ben, bens);
  await Promise.all([ben.close(), keeper.close()]);
  damageRecord(logOf(mesh.keeper().directory, known), known, 100, "content");
  mesh.keeper().start();
  const back = await mesh.node("ann");
  await mesh.until(async () => expect(await get(back.open("team"), "only there")).toBe("v"), IDLE_WAIT_MS);
});

it("a backup keeps its sound copy of a damaged team, and is not called complete", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const backupDirectory = mesh.directoryOf("backup");
  const { keeper, ann, root } = await filled(mesh, { backupDirectory });
  await keeper.backUp();
  await put(root, "later", "v");
  await kept(mesh, ann, root);
  await keeper.close();
  damageRecord(logOf(mesh.keeper().directory, root), root, 100, "content");
  await ann.close();
  const again = mesh.keeper().start({ backupDirectory });
  for (const text of ["is damaged", "waits for its members"])
    expect((await again.backUp()).problems).toMatchObject([{ text: expect.stringContaining(text) }]);
  expect([again.figures().backupMs, await findDamage(backupDirectory, { withFiles: true })]).toEqual([0, []]);
});

it("the scrub finds damage in a team that nobody visits, and takes a file from the backup", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const backupDirectory = mesh.directoryOf("backup");
  const { keeper, ann, root } = await filled(mesh, { backupDirectory });
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  await ann.close();
  await mesh.until(() => keeper.figures().openTeamCount === 0, IDLE_WAIT_MS);
  await keeper.sweep();
  const chunk = filesIn(mesh.keeper().directory).find((path) => /files.[0-9a-f]{64}$/.test(path))!;
  const sound = readFileSync(chunk);
  flip(chunk, 5);
  mesh.skip(8 * DAY_MS);
  await keeper.sweep();
  expect([keeper.figures().damageCount, readFileSync(chunk).equals(sound)]).toEqual([1, true]);
});

it("a keeper that finds a part of a file gone says so before it closes the team, so the wait goes on", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, root } = await filled(mesh);
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  const chunk = filesIn(mesh.keeper().directory).find((path) => /files.[0-9a-f]{64}$/.test(path))!;
  rmSync(chunk);
  const shortfall = ({ length }: readonly unknown[]): number => Math.max(0, 2 - length);
  const [top] = await ann.custody.wait(root, { shortfall, scope: "family", timeoutMs: DAY_MS });
  expect([top!.short, existsSync(chunk)]).toEqual([undefined, true]);
});

it("a part of a file that the check cannot read is served again once it is readable", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root, token } = await filled(mesh);
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  await ann.close();
  const chunk = filesIn(mesh.keeper().directory).find((path) => /files.[0-9a-f]{64}$/.test(path))!;
  flip(chunk, 5);
  expect(await keeper.verify()).toMatchObject([{ text: `${chunk} is damaged` }]);
  await keeper.close();
  flip(`${chunk}.damaged-0`, 5);
  mesh.keeper().start();
  const ben = await mesh.node("ben");
  expect(equalBytes(await getFile(ben, await redeem(ben, token), "file"), CONTENT)).toBe(true);
});

it("the backup keeps its copy of a part of a file that the keeper has set aside", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const backupDirectory = mesh.directoryOf("backup");
  const { keeper, ann, root } = await filled(mesh, { backupDirectory });
  await putFile(ann, root, "file", CONTENT);
  await kept(mesh, ann, root);
  await Promise.all([keeper.backUp(), ann.close()]);
  await keeper.close();
  const { directory } = mesh.keeper();
  const chunk = filesIn(directory).find((path) => /files.[0-9a-f]{64}$/.test(path))!;
  const copy = chunk.replace(directory, backupDirectory);
  for (const path of [chunk, copy]) flip(path, 5);
  const again = mesh.keeper().start({ backupDirectory });
  await again.verify();
  await again.backUp();
  expect([existsSync(chunk), existsSync(copy)]).toEqual([false, true]);
});

it.each(["meta.db", "archive-1.db"])("a repair keeps the damaged %s", async (name) => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await filled(mesh);
  await keeper.close();
  const { directory } = mesh.keeper();
  const log = logOf(directory, root);
  await ann.close();
  const path =
    name === "meta.db" ? join(directory, "teams", toHex(root.genesisHash), name) : join(log, "..", name);
  if (!existsSync(path)) writeFileSync(path, readFileSync(log));
  flip(path, 24);
  const damaged = readFileSync(path);
  expect(await mesh.keeper().start().verify()).toHaveLength(1);
  expect(readFileSync(`${path}.damaged-0`).equals(damaged)).toBe(true);
});

it("a team that counts as released is not dropped while it is damaged", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await filled(mesh);
  await keeper.close();
  damageRecord(logOf(mesh.keeper().directory, root), root, 100, "content");
  await ann.close();
  const path = join(mesh.keeper().directory, "teams", toHex(root.genesisHash), "team.json");
  const nowMs = mesh.clock.now();
  await writeSealed(path, { ...readSealed(path).value, releasedMs: nowMs, damagedMs: nowMs });
  mesh.skip(31 * DAY_MS);
  const again = mesh.keeper().start();
  await again.sweep();
  expect(again.figures()).toMatchObject({ teamCount: 1, damagedTeamCount: 1 });
});

it("bars that a backup finds unreadable come back from it", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const backupDirectory = mesh.directoryOf("backup");
  const { keeper, ann, root } = await filled(mesh, { backupDirectory });
  await Promise.all([keeper.close(), ann.close()]);
  const [own, copy] = [mesh.keeper().directory, backupDirectory].map((directory) =>
    join(directory, "teams", toHex(root.genesisHash), "bars.json"),
  );
  // After a restore, only the bars know of a removal.
  const bar = { key: "ab".repeat(32), opId: "cd".repeat(16) };
  await writeSealed(copy!, { items: [bar] });
  for (const path of [own!, `${own}.spare`]) writeFileSync(path, "rot");
  await mesh.keeper().start({ backupDirectory }).backUp();
  for (const path of [own!, copy!]) expect(readSealed(path).value).toEqual({ items: [bar] });
  expect(readFileSync(`${own}.damaged-0`, "utf8")).toBe("rot");
});

it(
  "after any flipped bit, a newcomer gets all that the keeper has confirmed, and another team is served",
  { timeout: effort(300_000, 7_200_000) },
  async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root } = await keptTeam(mesh);
    const child = await createChild(ann, root);
    for (const key of KEYS.slice(0, 40)) await put(child, key, key);
    await putFile(ann, child, "file", CONTENT);
    const cara = await mesh.node("cara");
    const other = await createTeam(cara, mesh.keeper().token({ account: "other" }), "other");
    await put(other, "k", "v");
    const tokens = [await invite(ann, root), await invite(cara, other)];
    await Promise.all([kept(mesh, ann, root), kept(mesh, cara, other)]);
    await keeper.operator.setLimits("other", { teamCountMax: 3 });
    await Promise.all([keeper.close(), ann.close(), cara.close()]);
    const directory = mesh.keeper().directory;
    const saved = mesh.directoryOf("saved");
    cpSync(directory, saved, { recursive: true });
    const random = mesh.random.fork("flips");
    let foundCount = 0;
    // About three bits in ten matter, so few rounds can miss them by chance.
    const foundCountMin = effort(3, 201);
    const roundCount = () => effort(foundCount >= foundCountMin ? 10 : 75, 1_000);
    for (let round = 0; round < roundCount(); round++) {
      rmSync(directory, { recursive: true });
      cpSync(saved, directory, { recursive: true });
      // Most bytes of a small database are unused zeros, so half of the bits are chosen near one that is not.
      const path = random.pick(
        filesIn(directory).filter(
          (each) => statSync(each).size > 0 && !each.includes(toHex(other.genesisHash)),
        ),
      );
      const bytes = readFileSync(path);
      const used = [...bytes.keys()].filter((at) => round % 2 === 0 || bytes[at]! + (bytes[at - 1] ?? 0) > 0);
      const at = random.pick(used);
      const bit = random.below(8);
      flip(path, at, bit);
      const where = `round ${round}: bit ${bit} of byte ${at} in ${path}`;
      const again = mesh.keeper().start();
      const reader = await mesh.node(`reader ${round}`);
      expect(await get(await redeem(reader, tokens[1]!), "k"), where).toBe("v");
      const owner = await mesh.node("ann");
      await mesh
        .until(
          async () =>
            (await (await owner.keepers()).status(owner.open("team")))[0]!.copyStatus.verdict === "complete",
          IDLE_WAIT_MS,
        )
        .catch((cause: unknown) => Promise.reject(new Error(`${where}: ${mesh.warnings.join()}`, { cause })));
      await owner.close();
      await redeem(reader, tokens[0]!);
      const got = () => reader.open("child");
      await mesh.until(async () =>
        expect(await Promise.all(KEYS.slice(0, 40).map((key) => get(got(), key))), where).toEqual(
          KEYS.slice(0, 40),
        ),
      );
      expect(equalBytes(await getFile(reader, got(), "file"), CONTENT), where).toBe(true);
      foundCount += Number(again.figures().damageCount > 0);
      await Promise.all([reader.close(), again.close()]);
      mesh.warnings.length = 0;
    }
    expect(foundCount).toBeGreaterThanOrEqual(foundCountMin);
  },
);
