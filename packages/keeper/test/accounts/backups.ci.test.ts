/** A recovery from a backup while the keeper runs, whatever that keeper still has. */
import { codeIn, reasonOf, say, toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { exportOf, importInto } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import { backUpKeeper, started } from "../scene.ts";
import {
  createTeam,
  findingsOf,
  founder,
  invited,
  read,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

async function refusalOf(work: Promise<unknown>): Promise<string> {
  const why = await work.then(() => "no error", reasonOf);
  return `${codeIn(why)?.code}: ${say(why)}`;
}

/** Returns a new device that has imported these stores of another one. */
async function imported(mesh: Mesh, from: Device, stores: readonly string[]): Promise<Device> {
  const next = await started(mesh, "next");
  for (const store of stores) await importInto(next, await exportOf(from, { store }));
  return next;
}

/** Joins the device's only root as `store import --phrase` does, and returns the warnings. */
async function joinImported({ client }: Device, phrase: string) {
  const [root] = (await client.store.list({ rootsOnly: true })).stores;
  const { link: token } = await client.store.link({ store: toHex(root!.id) });
  const steps = await allOf(client.node.join({ token, phrase }));
  return steps.at(-1)!.warnings;
}

describe("a keeper that has the team", () => {
  it("admits a node that has imported it, and gives it the later writes", async () => {
    await using mesh = new Mesh();
    const { laptop, phrase } = await founder(mesh);
    const next = await imported(mesh, laptop, ["flat"]);
    await write(laptop, "flat", "rent", "900");
    await laptop.stop();
    expect(await joinImported(next, phrase)).toEqual([]);
    expect(await read(next, "flat", "rent")).toBe("900");
  });

  it("does not promise to go on after a failed first sync, and admits the node again", async () => {
    await using mesh = new Mesh();
    const { laptop, phrase } = await founder(mesh);
    const next = await imported(mesh, laptop, ["flat"]);
    const file = await exportOf(laptop, { store: "flat" });
    await laptop.stop();
    const store = toHex((await next.client.store.list({ rootsOnly: true })).stores[0]!.id);
    const { link } = await next.client.store.link({ store });
    const breakOff = async () => {
      for await (const { stage } of next.node.join(link, { phrase }))
        if (stage === "admitted") await mesh.keeper().stop();
    };
    expect(await refusalOf(breakOff())).toMatch(/^join-unfinished: .*; repeat this to finish$/);

    // The command removes a root that has not admitted the node.
    await next.client.store.delete({ store, force: true });
    mesh.keeper().start();
    await importInto(next, file);
    await joinImported(next, phrase);
    await write(next, "flat", "rent", "900");
  });
});

describe("a keeper that was restored to before a removal, and still bars the person", () => {
  async function removedAfterBackup(mesh: Mesh) {
    const { laptop: ann } = await founder(mesh);
    const ben = await invited(mesh, ann, "flat", "ben");
    const phrase = await savePhrase(ben);
    await mesh.pass(5_000);
    const next = await imported(mesh, ben, ["my-account", "flat"]);
    await ben.stop();
    const forgetRemoval = await backUpKeeper(mesh, { keepsBars: true });
    await ann.client.store.revoke({ store: "flat", member: "ben", force: true });
    await write(ann, "flat", "rent");
    await ann.stop();
    await forgetRemoval();
    return { ann, next, phrase };
  }

  it("does not hide a member that knows of the removal", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, next, phrase } = await removedAfterBackup(mesh);
    mesh.network.cut("keeper", ann.name);
    await ann.start();
    const { failures } = await next.client.node.recoverAccount({ phrase });
    const [team] = await teamsOf(next);
    // Ann may refuse the join. Or the imported copy admits the device first, and Ann then refuses its sync.
    expect([team, team === "flat: ended" ? findingsOf(next) : failures.join()]).toBeOneOf([
      ["flat: missing", expect.stringContaining("no present member")],
      ["flat: ended", expect.stringContaining("who is no longer a member")],
    ]);
  });
});

describe("a keeper that has lost the account and its team, and does not know that", () => {
  async function ownerOfDiary(mesh: Mesh) {
    await founder(mesh);
    const loseDiary = await backUpKeeper(mesh);
    const old = await started(mesh, "old");
    await createTeam(mesh, old, "diary");
    return { old, phrase: await savePhrase(old), loseDiary };
  }

  it("does not keep a backup from being restored", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { old, phrase, loseDiary } = await ownerOfDiary(mesh);
    const next = await imported(mesh, old, ["my-account", "diary"]);
    await old.stop();
    await loseDiary();

    expect((await next.client.node.recoverAccount({ phrase })).failures).toEqual([]);
    expect(await teamsOf(next)).toEqual(["diary: member"]);
  });
});
