/** What users are told about the stores and invites of earlier releases. */
import { codeIn, reasonOf, sha256, toHex, utf8 } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { sync } from "@lattice/proto";
import { JOIN_PROTOCOL } from "@lattice/sync";
import { decodeInviteToken, encodeInviteToken, inviteKey, proveInvite, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createOldStore } from "../../../../test/harness/nodes/old-store.ts";
import { createRoot, invite, redeem } from "../../../../test/harness/nodes/steps.ts";
import { systemStep, type Step } from "../../src/internal-people.ts";
import { RECONSIDER_MS } from "../../src/limits.ts";
import { exported, imported } from "../backups.ts";

const SECRET = sha256(utf8("secret"));
const NOT_MIGRATED =
  "an admin must open this store with the new Lattice; if none is left, make a copy of your own";

/** Ann owns the store, which has an invite that is not a ticket. Ben is a writer. */
async function teamWithOldInvite(mesh: Mesh) {
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const expiresMs = BigInt(mesh.clock.now() + 7 * DAY_MS);
  const old = { role: Role.WRITER, expiresMs, secretHash: sha256(SECRET), key: inviteKey(SECRET) };
  const [hers, his] = await createOldStore(mesh, {
    founder: mesh.signer("ann"),
    members: [
      [ann, Role.OWNER],
      [ben, Role.WRITER],
    ],
    level: 1,
    steps: () => [systemStep({ oneofKind: "invite", invite: old })],
  });
  await mesh.until(() => his!.system.hasTickets(), 3 * RECONSIDER_MS);
  return { ann, ben, hers: hers!, his: his! };
}

it("a copy from a backup removes nobody before a sync, which would cut their later writes", async () => {
  await using mesh = new Mesh();
  const ben = await mesh.node("ben");
  const cara = await mesh.node("cara");
  const members = [ben, cara].map((node) => [node, Role.WRITER] as const);
  await createOldStore(mesh, { founder: mesh.signer("ann"), members });
  const file = await exported(ben);
  await Promise.all([ben.close(), cara.close()]);
  const ann = await mesh.node("ann");
  await imported(ann, file);
  const restored = ann.open("notes");
  expect(restored.system.hasPeople()).toBe(false);
  const { signal } = new AbortController();
  const request = { member: ben.self, role: Role.READER, signal };
  await expect(ann.roles.change(restored, request)).rejects.toThrow("comes from a backup");
  await expect(ann.roles.remove(restored, { member: ben.self, force: false, signal })).rejects.toThrow(
    "comes from a backup",
  );
  expect(restored.roster.roleOf(ben.self)).toBe(Role.WRITER);
});

describe("a new phrase", () => {
  it("is refused if no store can take it, and then does not become that of new stores", async () => {
    await using mesh = new Mesh();
    const ben = await mesh.node("ben");
    await createOldStore(mesh, { members: [[ben, Role.WRITER]] });
    const request = { phrase: await ben.people.newPhrase() };
    await expect(mesh.device("ben").client.node.replacePhrase(request)).rejects.toMatchObject({
      code: "failed-precondition",
      message: NOT_MIGRATED,
    });
    expect((await createRoot(ben, "new")).system.recoveryKeys()).toEqual([]);
  });

  it("names each store that it does not cover, if need be by its id", async () => {
    await using mesh = new Mesh();
    const ben = await mesh.node("ben");
    const steps = (): Step[] => [systemStep({ oneofKind: "setName", setName: { name: "" } })];
    await createOldStore(mesh, { members: [[ben, Role.WRITER]], steps });
    const root = await createRoot(ben, "new");
    const request = { phrase: await ben.people.newPhrase() };
    const { warnings } = await mesh.device("ben").client.node.replacePhrase(request);
    expect(warnings).toEqual([
      expect.stringMatching(`^store [0-9a-f]{8}: the new phrase does not cover it: ${NOT_MIGRATED}$`),
    ]);
    expect(root.system.recoveryKeys()).toHaveLength(1);
  });
});

describe("an invite that is not a ticket", () => {
  it("is in the status of the store until an admin invites a person", async () => {
    await using mesh = new Mesh();
    const { ann, ben, hers, his } = await teamWithOldInvite(mesh);
    const warnings = async (): Promise<string[]> =>
      (await mesh.device("ann").client.store.status({ store: "notes" })).warnings;
    await ben.people.addDevice(his);
    await ann.people.addDevice(hers);
    await ann.sync(hers);
    expect(await warnings()).toEqual([expect.stringContaining("invite again")]);
    await invite(ann, hers);
    expect(await warnings()).toEqual([]);
  });

  it("tells a removed device of its removal", async () => {
    await using mesh = new Mesh();
    const { ann, ben, hers, his } = await teamWithOldInvite(mesh);
    const { uses: _uses, ...old } = decodeInviteToken(await invite(ann, hers));
    await mesh.device("ann").client.store.revoke({ store: "notes", member: toHex(ben.self) });
    await mesh.until(() => ben.departures.stateOf(his)?.kind === "removed");
    const error: unknown = await redeem(ben, encodeInviteToken(old)).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: "permission-denied" });
    expect(codeIn(reasonOf(error))?.code).toBe("removed");
  });

  it.each(["secret", "proof"])("is withdrawn for a newcomer of 0.6 that shows its %s", async (shown) => {
    await using mesh = new Mesh();
    const { ann, hers } = await teamWithOldInvite(mesh);
    const { genesisHash } = hers;
    const transport = mesh.transport("old");
    const channel = await transport.open(ann.self, JOIN_PROTOCOL, { addresses: ann.addresses() });
    const proof = proveInvite(SECRET, { genesisHash, member: mesh.signer("old").publicKey });
    const credentials =
      shown === "secret" ? { secret: SECRET } : { proof: { secretHash: sha256(SECRET), proof } };
    const request = sync.JoinRequest.create({ version: 1, genesisHash, level: 4, ...credentials });
    await channel.send(sync.JoinRequest.toBinary(request));
    const answer = await channel.frames[Symbol.asyncIterator]().next();
    expect(sync.JoinReply.fromBinary(answer.value).reply).toMatchObject({
      refused: { code: "invite-invalid", message: "the invite was withdrawn: ask for a new one" },
    });
    await channel.close();
  });
});
