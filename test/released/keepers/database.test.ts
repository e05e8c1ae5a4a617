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
import { HAS_ENGINES, Postgres, Seaweed } from "../../harness/engines/index.ts";
import { until } from "../../harness/until.ts";
import { nodeOf, type Build } from "../teams/kept-team.ts";
import { MixedKeeper } from "./mixed-keeper.ts";

/** Too large for a value, so it becomes a file in the bucket. */
const PHOTO = randomBytes(600_000);

describe.runIf(HAS_ENGINES)("a keeper with a database", () => {
  let postgres: Postgres;
  let seaweed: Seaweed;

  beforeAll(async () => {
    [postgres, seaweed] = await Promise.all([Postgres.start(), Seaweed.start()]);
    return () => Promise.all([postgres.close(), seaweed.close()]);
  });

  describe("of the previous release", () => {
    it("has all teams, accounts, files and limits after its update", async () => {
      const keeper = await MixedKeeper.create({ postgres, seaweed });
      const old = await keeper.startProcess("previous");
      const token = await old.token();
      const phraseFile = await saveTeams("previous", token);
      await old.answer("keeper", "limit", "acme", "--teams", "3");
      await old.stop();

      const updated = await keeper.startProcess("today");
      const ann = await recover(keeper, phraseFile);
      await flatAt(ann).answer("put later kept --wait keeper");
      expect(await updated.answer("keeper", "accounts")).toContain("2 of 3");
      await ann.answer("team", "create", "club", "--keeper", token);
      expect(await updated.answer("keeper", "accounts")).toContain("3 of 3");
      expect(await updated.answer("keeper", "verify")).toBe("ok");
      await updated.stop();
      expect(await updated.errors).not.toMatch(/restored|error/);
    });

    it.each<{ owner: Build; entrance: Build }>([
      { owner: "previous", entrance: "today" },
      { owner: "today", entrance: "previous" },
    ])(
      "serves the teams of a process of $owner through one of $entrance, which then takes them over",
      async (builds) => {
        const keeper = await MixedKeeper.create({ postgres, seaweed });
        const owner = await keeper.startProcess(builds.owner);
        const phraseFile = await saveTeams(builds.owner, await owner.token());

        const entrance = await keeper.startProcess(builds.entrance);
        const ann = await recover(keeper, phraseFile);
        await flatAt(ann).answer("put forwarded kept --wait keeper");
        await ann.stop();
        expect(await keeper.owners()).toEqual([owner]);

        await owner.stop();
        await flatAt(await recover(keeper, phraseFile)).shows("get forwarded", /^kept$/);
        expect(await keeper.owners()).toEqual([entrance]);
        expect(await entrance.answer("keeper", "verify")).toBe("ok");
      },
    );
  });
});

const flatAt = (node: Daemon): SharedStore => new SharedStore(node, "flat");
const trackerAt = (node: Daemon): SharedStore => new SharedStore(node, "tracker");

/** The device is lost afterwards, so only the keeper has its data. Returns the file with the recovery phrase. */
async function saveTeams(build: Build, token: string): Promise<string> {
  const node = await nodeOf(build);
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
