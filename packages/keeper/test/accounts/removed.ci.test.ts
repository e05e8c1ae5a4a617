/** What a removed person or device is told, and that the advice works. */
import { shortForm } from "@lattice/model/internal/short-form";
import { makeAppeal, sponsorIn } from "@lattice/sync";
import { describe, expect, it } from "vitest";
import { exportOf, importInto } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { started } from "../scene.ts";
import {
  accountOf,
  findingsOf,
  founder,
  invited,
  linked,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

const BEN = { store: "flat", member: "ben" };

async function flatOfTwo(mesh: Mesh) {
  const { laptop: ann } = await founder(mesh);
  const ben = await invited(mesh, ann, "flat", "ben");
  const phrase = await savePhrase(ben);
  await mesh.until(async () => (await accountOf(ben)).saved);
  const recoverOn = async ({ client }: Device): Promise<string[]> =>
    (await client.node.recoverAccount({ phrase, keeper: mesh.keeper().address() })).failures;
  return { ann, ben, phrase, recoverOn };
}

async function removeBen(ann: Device): Promise<void> {
  await ann.client.store.revoke({ ...BEN, force: true });
  await write(ann, "flat", "without ben");
}

async function readmitBen(ann: Device): Promise<void> {
  await ann.client.store.readmit(BEN);
  await write(ann, "flat", "with ben");
}

describe("a device that has recovered from a backup older than its person's removal", () => {
  async function restored(mesh: Mesh) {
    const { ann, ben, phrase, recoverOn } = await flatOfTwo(mesh);
    const next = await started(mesh, "next");
    for (const store of ["my-account", "flat"]) await importInto(next, await exportOf(ben, { store }));
    await ben.stop();
    await removeBen(ann);
    await Promise.all([ann.stop(), mesh.keeper().stop()]);
    await next.client.node.recoverAccount({ phrase });
    expect(await teamsOf(next)).toEqual(["flat: member"]);
    return { ann, next, recoverOn };
  }

  it("hears of it from the keeper, with names, and recovers after a readmission", async () => {
    await using mesh = new Mesh();
    const { ann, next, recoverOn } = await restored(mesh);
    mesh.keeper().start();
    const notice = /keeper \w+ says that this node was admitted by ben \(.*\), who is no longer a member/;
    await mesh.until(() => expect(findingsOf(next)).toMatch(notice), 120_000);
    expect(await teamsOf(next)).toEqual(["flat: ended"]);
    expect(findingsOf(next)).not.toContain("unconfirmed");

    await ann.start();
    // A stranger that sends the same appeal has no sponsor, and so learns nothing.
    const appeal = makeAppeal(next.node.open("flat"));
    const sponsorOf = ({ node }: Device) => sponsorIn(ann.node.open("flat"), appeal, node.self);
    expect(sponsorOf(next)).toBeDefined();
    expect(sponsorOf(await started(mesh, "stranger"))).toBeUndefined();

    await readmitBen(ann);
    expect(await recoverOn(next)).toEqual([]);
    await write(next, "flat", "back");
    expect(await teamsOf(next)).toEqual(["flat: member"]);
  });
});

describe("a device that was removed from its account", () => {
  it("is told how to get back a team in which its person is not an admin", async () => {
    await using mesh = new Mesh();
    const { ann, ben, recoverOn } = await flatOfTwo(mesh);
    const phone = await linked(mesh, ben, "phone");
    await ben.client.node.removeFromAccount({ device: "phone", force: true });
    const advised = "a thief, recover with the phrase in an empty data directory";
    await mesh.until(() => expect(findingsOf(phone)).toContain(advised));
    expect(findingsOf(phone)).not.toMatch(/[\da-f]{8} has removed/);

    const key = shortForm(phone.node.self);
    expect(await recoverOn(phone)).toEqual([
      `flat: this node was removed from this store, which only an admin can undo: ask an admin to readmit it by its key ${key}, or recover with the phrase in an empty data directory`,
    ]);
    expect(await recoverOn(await started(mesh, "empty"))).toEqual([]);
    await ann.client.store.readmit({ store: "flat", member: key });
    await mesh.until(async () => expect(await teamsOf(phone)).toEqual(["flat: member"]), 120_000);
  });
});
