/** The migration of old stores, from raw operations. test/released/migration.ci.test.ts has the recorded data of each release. */
import type { Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { say, sha256, toHex, utf8, type Hash, type PubKey } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { weaver } from "@lattice/proto";
import { inviteKey, inviteSigner, KeyKind, proveInvite, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createOldStore } from "../../../../test/harness/nodes/old-store.ts";
import { get, getFile, invite, put, putFile, share } from "../../../../test/harness/nodes/steps.ts";
import type { Node } from "../../src/index.ts";
import { admission, keyActor, systemStep, type Step } from "../../src/internal-people.ts";
import { conditionOf } from "../../src/stores/invite-condition.ts";
import { RECONSIDER_MS } from "../../src/limits.ts";
import { aroundFlushes } from "../around-flushes.ts";

const OPEN = sha256(utf8("open"));
const REDEEMED = sha256(utf8("redeemed"));
const INVITE_AGAIN =
  "an unused invite from an earlier Lattice was withdrawn, because new ones are safer: invite again";

interface OldTeam {
  readonly level?: number;
  /** Default: writer. */
  readonly role?: Role;
  readonly steps?: (genesisHash: Hash) => readonly Step[];
}

/** Ann owns the store, and Ben is a member. They are apart, so nothing is migrated before an admin writes. */
async function oldTeam(mesh: Mesh, { level = 0, role = Role.WRITER, steps }: OldTeam = {}) {
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  mesh.cut(ann, ben);
  const [hers, his] = (await createOldStore(mesh, {
    founder: mesh.signer("ann"),
    members: [
      [ann, Role.OWNER],
      [ben, role],
    ],
    level,
    steps: ({ hash }) => steps?.(hash) ?? [],
  })) as [Store, Store];
  return { ann, ben, hers, his };
}

function reunite(mesh: Mesh): void {
  mesh.network.reunite(mesh.signer("ann").publicKey, mesh.signer("ben").publicKey);
}

const inAWeek = (mesh: Mesh): bigint => BigInt(mesh.clock.now() + 7 * DAY_MS);

function secretInvite(mesh: Mesh, secret: Uint8Array): Step {
  const terms = { role: Role.WRITER, expiresMs: inAWeek(mesh) };
  return systemStep({
    oneofKind: "invite",
    invite: { ...terms, secretHash: sha256(secret), key: inviteKey(secret) },
  });
}

function redemption(genesisHash: Hash, member: PubKey): Step {
  const proof = proveInvite(REDEEMED, { genesisHash, member });
  return systemStep({
    oneofKind: "redeem",
    redeem: { secretHash: sha256(REDEEMED), proof, member, name: "" },
  });
}

function level3Invite(mesh: Mesh, genesisHash: Hash): Step {
  const seat = { genesisHash, person: inviteKey(OPEN), role: Role.WRITER };
  return admission(inviteSigner(OPEN), seat, { kind: KeyKind.INVITE, expiresMs: inAWeek(mesh) });
}

const versionsOf = ({ system }: Store): number[] => [system.levelNow(), system.schemaNow()];
const NEWEST = [4, kvstore.schema];
const migrated = (mesh: Mesh, ...stores: Store[]): Promise<void> =>
  mesh.until(() => expect(stores.map(versionsOf)).toEqual(stores.map(() => NEWEST)), 3 * RECONSIDER_MS);
const conditionsIn = (mesh: Mesh, { system }: Store): string[] =>
  system
    .invites()
    .map((each) => conditionOf(each, mesh.clock.now()))
    .sort();
const countOf = ({ history }: Store): number => history.local.summary().count;
const warningsOf = (node: Node): string =>
  node
    .warnings()
    .map((each) => say(each))
    .join("\n");

describe("an old store", () => {
  it.each([0, 1, 3])(
    "of level %i is migrated once by an admin, and keeps what others write meanwhile",
    async (level) => {
      await using mesh = new Mesh();
      const { ann, ben, hers, his } = await oldTeam(mesh, { level });
      await Promise.all([put(his, "before", "v"), put(hers, "k", "v")]);
      await migrated(mesh, hers);
      await put(his, "after", "v");
      expect(versionsOf(his)).toEqual([level, 1]);

      mesh.heal(ann, ben);
      await Promise.all([ann.sync(hers), migrated(mesh, his)]);
      await mesh.until(async () => (await get(hers, "after")) === "v");
      expect(await get(hers, "before")).toBe("v");
      expect(hers.state!.digest()).toEqual(his.state!.digest());
      const count = countOf(hers);
      await mesh.pass(2 * RECONSIDER_MS);
      expect(countOf(hers)).toBe(count);
    },
  );

  it("is migrated right after a sync", async () => {
    await using mesh = new Mesh();
    const { ann, ben, hers } = await oldTeam(mesh);
    mesh.heal(ann, ben);
    await ann.sync(hers);
    await mesh.until(() => expect(versionsOf(hers)).toEqual(NEWEST), 1_000);
  });

  it("is migrated by a short run that writes while the other members are away", async () => {
    await using mesh = new Mesh();
    const { hers } = await oldTeam(mesh);
    await put(hers, "k", "v");
    const device = mesh.device("ann");
    await device.stop();
    expect(versionsOf((await device.start()).open("notes"))).toEqual(NEWEST);
  });

  it("is migrated at the start if nobody else has it", async () => {
    await using mesh = new Mesh();
    const members = [[await mesh.node("ann"), Role.OWNER]] as const;
    await createOldStore(mesh, { founder: mesh.signer("ann"), members });
    expect(versionsOf((await mesh.node("ann")).open("notes"))).toEqual(NEWEST);
  });

  it("takes a newcomer, and a file, without a wait for the other members", async () => {
    await using mesh = new Mesh();
    const { ann, hers } = await oldTeam(mesh);
    expect(versionsOf(await share(ann, hers, await mesh.node("cara")))).toEqual(NEWEST);

    await using other = new Mesh();
    const team = await oldTeam(other);
    await putFile(team.ann, team.hers, "file", utf8("content"));
    expect(await getFile(team.ann, team.hers, "file")).toEqual(utf8("content"));
  });

  it("is migrated for a change of the members, without a wait for them", async () => {
    await using mesh = new Mesh();
    const { ben, hers } = await oldTeam(mesh);
    await mesh.device("ann").client.store.setRole({ store: "notes", member: toHex(ben.self), role: "admin" });
    expect(versionsOf(hers)).toEqual(NEWEST);
  });

  it("converges if two admins migrate it while apart", async () => {
    await using mesh = new Mesh();
    const { ann, ben, hers, his } = await oldTeam(mesh, {
      role: Role.ADMIN,
      steps: () => [secretInvite(mesh, OPEN)],
    });
    await Promise.all([put(hers, "ann", "v"), put(his, "ben", "v")]);
    await migrated(mesh, hers, his);
    // A dial that began before the reunion would fail the sync.
    await mesh.pass(RECONSIDER_MS);
    mesh.heal(ann, ben);
    await ann.sync(hers);
    expect([await get(his, "ann"), await get(hers, "ben")]).toEqual(["v", "v"]);
    expect(hers.state!.digest()).toEqual(his.state!.digest());
    expect([hers.status().poisonCount, ...conditionsIn(mesh, hers)]).toEqual([0, "revoked"]);
  });

  it("does not fork in a data directory that is an old copy", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await oldTeam(mesh);
    const device = mesh.device("ann");
    await device.stop();
    const backup = device.disk.image();
    mesh.heal(ann, ben);
    await put((await device.start()).open("notes"), "lost", "v");
    await migrated(mesh, ben.open("notes"));
    await device.stop();

    device.disk.restore(backup);
    mesh.cut(ann, ben);
    const again = await device.start();
    const restored = again.open("notes");
    await mesh.pass(3 * RECONSIDER_MS);
    mesh.heal(again, ben);
    await again.sync(restored);
    await migrated(mesh, restored);
    await mesh.pass(RECONSIDER_MS);
    expect([await get(restored, "lost"), restored.status().forkCount]).toEqual(["v", 0]);
  });

  it("waits while the gate stops automatic writes", async () => {
    await using mesh = new Mesh();
    const { ann, ben, hers } = await oldTeam(mesh);
    hers.gate.set("restored", () => ({ kind: "restored" }));
    mesh.heal(ann, ben);
    await ann.sync(hers);
    await mesh.pass(2 * RECONSIDER_MS);
    expect(versionsOf(hers)).toEqual([0, 1]);
    hers.gate.set("restored", undefined);
    await migrated(mesh, hers);
  });

  it("waits while it is archived", async () => {
    await using mesh = new Mesh();
    const setStatus = (genesisHash: Hash, status: weaver.Status) =>
      ({ oneofKind: "setStatus", setStatus: { genesisHash, status } }) as const;
    const { ann, ben, hers } = await oldTeam(mesh, {
      level: 1,
      steps: (hash) => [systemStep(setStatus(hash, weaver.Status.ARCHIVED))],
    });
    mesh.heal(ann, ben);
    await ann.sync(hers);
    await mesh.pass(2 * RECONSIDER_MS);
    expect(versionsOf(hers)).toEqual([1, 1]);
    await hers.submitSystem(setStatus(hers.genesisHash, weaver.Status.UNSPECIFIED));
    await migrated(mesh, hers);
  });
});

describe("an open invite that is not a ticket", () => {
  it.each([1, 3, 4])(
    "is withdrawn at level %i, and its admin is told until they invite again",
    async (level) => {
      await using mesh = new Mesh();
      const { ann, ben, hers, his } = await oldTeam(mesh, {
        level,
        steps: (hash) => [level === 1 ? secretInvite(mesh, OPEN) : level3Invite(mesh, hash)],
      });
      expect(conditionsIn(mesh, his)).toEqual(["open"]);
      mesh.heal(ann, ben);
      await ann.sync(hers);
      await mesh.until(() => expect(conditionsIn(mesh, his)).toEqual(["revoked"]));
      expect(warningsOf(ann)).toContain(INVITE_AGAIN);
      expect(warningsOf(ben)).not.toContain(INVITE_AGAIN);
      // Every member has heard of the withdrawal, so the key loses its role too.
      await mesh.until(() => !his.roster.can(inviteKey(OPEN), "read"));
      await invite(ann, hers);
      expect(warningsOf(ann)).not.toContain(INVITE_AGAIN);
    },
  );

  it("keeps a newcomer that a member has let in before it heard of the withdrawal", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const dan = await mesh.node("dan");
    mesh.cut(ben, ann, dan);
    const [hers, his, dans] = (await createOldStore(mesh, {
      founder: mesh.signer("ann"),
      members: [
        [ann, Role.OWNER],
        [ben, Role.WRITER],
        [dan, Role.WRITER],
      ],
      level: 3,
      steps: ({ hash }) => [level3Invite(mesh, hash)],
    })) as [Store, Store, Store];
    await ann.sync(hers);
    await migrated(mesh, hers, dans);

    const cara = mesh.signer("cara");
    const key = inviteKey(OPEN);
    const stepDown = {
      member: key,
      role: Role.UNSPECIFIED,
      nonce: new Uint8Array(16),
      signature: new Uint8Array(0),
    };
    await keyActor(his, inviteSigner(OPEN), mesh.clock).write([
      admission(
        cara,
        { genesisHash: his.genesisHash, person: key, role: Role.WRITER },
        { secretHash: sha256(key) },
      ),
      systemStep({ oneofKind: "stepDown", stepDown }),
    ]);
    mesh.heal(ben, ann, dan);
    await ann.sync(hers);
    await mesh.until(() => hers.system.standingOf(key)!.revocations.length === 2);
    expect(hers.roster.roleOf(cara.publicKey)).toBe(Role.WRITER);
  });
});

describe("a migration that is interrupted", () => {
  const stepsIn = (mesh: Mesh, hash: Hash): Step[] => [
    secretInvite(mesh, OPEN),
    secretInvite(mesh, REDEEMED),
    redemption(hash, mesh.signer("cara").publicKey),
  ];

  async function expectDone(mesh: Mesh, store: Store): Promise<void> {
    reunite(mesh);
    await migrated(mesh, store);
    await mesh.pass(RECONSIDER_MS + 1_000);
    expect(versionsOf(store)).toEqual(NEWEST);
    expect(conditionsIn(mesh, store)).toEqual(["revoked", "used"]);
    expect(store.roster.roleOf(mesh.signer("cara").publicKey)).toBe(Role.WRITER);
    expect([store.status().forkCount, store.status().poisonCount]).toEqual([0, 0]);
  }

  it("is completed after each of its writes", async () => {
    let written: Step[];
    {
      await using mesh = new Mesh();
      const { hers } = await oldTeam(mesh, { level: 1, steps: (hash) => stepsIn(mesh, hash) });
      const before = hers.log.head.wseq;
      await expectDone(mesh, hers);
      written = Array.from({ length: hers.log.head.wseq - before }, (_, at) =>
        weaver.Ops.fromBinary(hers.log.at(before + at + 1).intention.ops.slice()),
      );
    }
    // They are the level, its fence, the schema, a withdrawal and an admission.
    expect(written).toHaveLength(5);
    for (let count = 1; count <= written.length; count++) {
      await using mesh = new Mesh();
      const steps = (hash: Hash): Step[] => [...stepsIn(mesh, hash), ...written.slice(0, count)];
      await expectDone(mesh, (await oldTeam(mesh, { level: 1, steps })).hers);
    }
  });

  it("loses nothing if the power fails at any flush", async () => {
    for (let failing = 1; ; failing++) {
      await using mesh = new Mesh();
      const { his } = await oldTeam(mesh, { level: 1, steps: (hash) => stepsIn(mesh, hash) });
      await put(his, "k", "v");
      const device = mesh.device("ann");
      let left = Infinity;
      const wrap = aroundFlushes(async (flush) => {
        if (--left !== 0) return await flush();
        device.losePower();
        await new Promise(() => undefined);
      });
      await device.start({ wrap });
      left = failing;
      reunite(mesh);
      await mesh.pass(3 * RECONSIDER_MS);
      if (device.isOn) {
        left = Infinity;
        return expect(failing).toBeGreaterThan(1);
      }
      const again = (await device.start()).open("notes");
      await expectDone(mesh, again);
      expect(await get(again, "k")).toBe("v");
    }
  });

  it("is completed when a full disk has room again", async () => {
    await using mesh = new Mesh();
    const { hers } = await oldTeam(mesh, { level: 1, steps: (hash) => stepsIn(mesh, hash) });
    mesh.device("ann").disk.setFault("full");
    reunite(mesh);
    await mesh.pass(RECONSIDER_MS + 1_000);
    expect(versionsOf(hers)).toEqual([1, 1]);
    mesh.device("ann").disk.setFault("none");
    await expectDone(mesh, hers);
  });
});
