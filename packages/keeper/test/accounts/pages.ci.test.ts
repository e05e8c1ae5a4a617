/** What a node says about members that are pages, which meet only at a keeper. */
import { expect, it } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import { createTeam, savePhrase, write } from "./account-scene.ts";

const store = "flat";

async function page(mesh: Mesh, name: string): Promise<Device> {
  const node = await mesh.node(name, {
    wrap: ({ transport }) => void Object.assign(transport, { isPage: true }),
  });
  await node.setName(name);
  return mesh.device(name);
}

/** Ann has created the team, and Ben has joined it. */
async function team(mesh: Mesh, uses = 1) {
  mesh.keeper().start();
  const ann = await page(mesh, "ann");
  const ben = await page(mesh, "ben");
  await createTeam(mesh, ann, store);
  const { token } = await ann.client.store.invite({ store, uses });
  await ann.client.store.wait({ store, members: ["keeper"] });
  await allOf(ben.client.node.joinTeam({ token }));
  await write(ben, store, "a");
  await mesh.until(async () => (await peerOf(ann, ben))?.via !== undefined);
  return { ann, ben };
}

async function peerOf({ client }: Device, { self }: Device) {
  const { peers } = await client.store.listPeers({ store });
  return peers.find(({ peer }) => peer.join() === self.join());
}

async function activityOf({ client }: Device): Promise<string[]> {
  const { changes } = await client.store.activity({ store });
  return changes.map(({ authorName, text }) => `${authorName} ${text}`);
}

it("counts a page at the keeper as online and well, and knows when it was last seen", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  const verdicts = async () => {
    const { members } = await ann.client.store.why({ store, member: "ben" });
    return members[0]!.steps.map(({ check, verdict }) => `${check} ${verdict}`);
  };
  expect(await peerOf(ann, ben)).toMatchObject({ live: false, via: expect.stringMatching(/^keeper /) });
  await mesh.until(async () => (await verdicts()).join() === "dial ok");
  const { peers } = await ann.client.store.sync({ store });
  expect(peers.filter(({ error }) => error !== "")).toMatchObject([{ name: "ben", page: true }]);

  await ben.stop();
  await mesh.until(async () => (await peerOf(ann, ben))!.via === undefined);
  expect((await peerOf(ann, ben))!.seenMs).toBeGreaterThan(0n);
  expect(await verdicts()).toEqual(["dial warning"]);
});

it("does not ask a page to listen, and gives concerns their codes", async () => {
  await using mesh = new Mesh();
  const { ann } = await team(mesh);
  const { concerns } = await ann.client.node.attention({});
  expect(concerns.map(({ kind }) => kind)).not.toContain("addresses");
  expect(concerns.map(({ code }) => code)).toEqual(expect.arrayContaining(["phrase-unsaved", "only-admin"]));
});

it.each([
  { uses: 1, invitees: "a new writer" },
  { uses: 20, invitees: "up to 20 new writers" },
])("says that the inviter has given the role, and that $invitees can join", async ({ uses, invitees }) => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh, uses);
  expect([(await peerOf(ann, ann))!.by, (await peerOf(ann, ben))!.by]).toEqual(["", "ann"]);
  const lines = await activityOf(ann);
  expect(lines).toEqual(expect.arrayContaining([`ann invited ${invitees}`, "ben joined as writer"]));
  expect(lines.join()).not.toContain("recovery phrase");
  const { byAuthor } = await ann.client.store.receipts({ store, member: ben.self });
  expect(byAuthor!.authors.map(({ name }) => name)).toContain("an invite");
});

it("still says that a phrase has added a later device", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh, 20);
  const phrase = await savePhrase(ben);
  const phone = await page(mesh, "phone");
  await phone.client.node.recoverAccount({ phrase, keeper: mesh.keeper().address() });
  await mesh.until(async () =>
    (await activityOf(ann)).includes('ben (recovery phrase) added the device "phone"'),
  );
  expect((await peerOf(ann, phone))!.by).toBe("ben (recovery phrase)");
});
