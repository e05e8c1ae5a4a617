/** The real commands of the previous release and of today share a keeper's database and bucket. */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import {
  IN_PROCESS,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../../harness/daemons/index.ts";
import type { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { HAS_POSTGRES, Postgres } from "../../harness/engines/index.ts";
import { until } from "../../harness/until.ts";
import { MixedKeeper } from "./mixed-keeper.ts";
import { expectTodaysSchema, openLongTransaction } from "./schema.ts";

/** Too large for a value, so it becomes a file in the bucket. */
const PHOTO = randomBytes(600_000);

describe.runIf(HAS_POSTGRES)("a keeper that is updated one process at a time", () => {
  let postgres: Postgres;

  beforeAll(async () => {
    postgres = await Postgres.start();
    return () => postgres.close();
  });

  it("migrates its schema beside a long transaction, hands over its teams, and can go back", async () => {
    const keeper = await MixedKeeper.create(postgres);
    const old = await keeper.startProcess("previous");
    const token = await old.token();
    const phraseFile = await saveTeams(token);
    await old.answer("keeper", "limit", "acme", "--teams", "3");

    let updated: KeeperDaemon;
    {
      await using _ = await openLongTransaction(keeper.database);
      updated = await keeper.startProcess("today");
      await expectHandover(keeper, { from: old, to: updated, phraseFile, key: "updated" });
    }
    await expectTodaysSchema(postgres, keeper.database);
    expect(await updated.answer("keeper", "accounts")).toContain("2 of 3");
    await (await startNode(IN_PROCESS)).answer("team", "create", "club", "--keeper", token);
    expect(await updated.answer("keeper", "accounts")).toContain("3 of 3");

    const back = await keeper.startProcess("previous");
    await expectHandover(keeper, { from: updated, to: back, phraseFile, key: "back" });
    expect(await updated.errors).not.toMatch(/restored|error/);
  });
});

interface Handover {
  readonly from: KeeperDaemon;
  readonly to: KeeperDaemon;
  readonly phraseFile: string;
  readonly key: string;
}

/** The newer process forwards a device to the owner of the teams, and takes them over when that stops. */
async function expectHandover(keeper: MixedKeeper, { from, to, phraseFile, key }: Handover): Promise<void> {
  const ann = await recover(keeper, phraseFile);
  await flatAt(ann).answer(`put ${key} kept --wait keeper`);
  expect(await keeper.owners()).toEqual([from]);

  await from.stop();
  expect(from.exitCode).toBe(0);
  expect(await keeper.owners(), "no team waits for a lease to end").not.toContain(from);
  await flatAt(ann).answer(`put ${key}-later kept --wait keeper`);
  await ann.stop();

  const next = await recover(keeper, phraseFile);
  for (const each of [key, `${key}-later`]) await flatAt(next).shows(`get ${each}`, /^kept$/);
  expect(await keeper.owners()).toEqual([to]);
  expect(await to.answer("keeper", "verify")).toBe("ok");
}

const flatAt = (node: Daemon): SharedStore => new SharedStore(node, "flat");
const trackerAt = (node: Daemon): SharedStore => new SharedStore(node, "tracker");

/** The device is lost afterwards, so only the keeper has its data. Returns the file with the recovery phrase. */
async function saveTeams(token: string): Promise<string> {
  const node = await startNode({ isPrevious: true });
  const folder = temporaryDirectory();
  await node.answer("team", "create", "flat", "--keeper", token);
  await node.answer("team", "create", "tracker", "--type", "rows", "--keeper", token);
  await node.answer("account", "phrase", "--save-phrase", join(folder, "phrase"));
  writeFileSync(join(folder, "photo"), PHOTO);
  await flatAt(node).answer(`put photo @${join(folder, "photo")} --wait keeper`);
  // One row is only in a snapshot, and the other in the log after it.
  await trackerAt(node).answer("insert issues --new id=a1 title=first");
  await trackerAt(node).answer("store erase --yes");
  await trackerAt(node).answer("insert issues id=a2 title=second --wait keeper");
  await until(async () => expect(await node.answer("account", "status")).toMatch(/saved +yes/));
  await node.kill();
  return join(folder, "phrase");
}

/** Returns a new device, which has got everything back with only the phrase. */
async function recover({ address }: MixedKeeper, phraseFile: string): Promise<Daemon> {
  const node = await startNode(IN_PROCESS);
  await node.answer("account", "recover", address, "--phrase-file", phraseFile);
  await trackerAt(node).shows("list issues", /a1 +first [^]*a2 +second /);
  const path = join(temporaryDirectory(), "photo");
  await until(() => flatAt(node).answer(`get photo --output ${path}`));
  expect(readFileSync(path).equals(PHOTO)).toBe(true);
  return node;
}
