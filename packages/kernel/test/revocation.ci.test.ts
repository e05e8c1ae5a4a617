/** Hand-made histories with revocations, as any member could write them. Each must end alike in every order of arrival. */
import { kvstore } from "@lattice/kvstore";
import {
  compareBytes,
  concatBytes,
  sha256,
  utf8,
  type Intention,
  type IntentionId,
  type Signer,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { QueryContext, StoreType } from "@lattice/store";
import { revocationName, Role, VoidReason } from "@lattice/systemstore";
import { fuzzRuns, signerNamed } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { putOps, system } from "../../../test/harness/stores/ops.ts";
import { picture } from "../../../test/harness/stores/picture.ts";
import { memoryLog, memoryState, World, type Forged } from "../../../test/harness/stores/world.ts";
import { PoisonReason, type Replica } from "../src/index.ts";

const [ann, ben, cat, dan] = ["ann", "ben", "cat", "dan"].map(signerNamed) as [
  Signer,
  Signer,
  Signer,
  Signer,
];
const NONE = Role.UNSPECIFIED;
const NOTHING = new Uint8Array(0);

class History {
  readonly world = new World();
  readonly owner = this.world.owner;
  readonly all: Forged[] = [];
  readonly #tips = new Map<Signer, Intention>();

  tipOf(author: Signer): Intention {
    return this.#tips.get(author) ?? this.world.first;
  }

  /** Cites nothing but `cites`, so the writes of different authors are concurrent. */
  write(
    author: Signer,
    ops: Uint8Array,
    { prev = this.tipOf(author), cites = [] as Intention[] } = {},
  ): Intention {
    const condition = cites.map(({ id }) => id).sort(compareBytes);
    const forged = this.world.forge(author, prev, { ops, condition });
    this.all.push(forged);
    this.#tips.set(author, forged.intention);
    return forged.intention;
  }

  put(author: Signer, value: string, ...replaced: Intention[]): Intention {
    return this.write(
      author,
      putOps(
        "k",
        value,
        1,
        replaced.map(({ id }) => id),
      ),
    );
  }

  admit(by: Signer, member: Signer, role: Role, after: Uint8Array[] = []): Intention {
    const admit = {
      member: member.publicKey,
      role,
      secretHash: NOTHING,
      name: "",
      after: concatBytes(...after),
    };
    return this.write(by, system({ oneofKind: "admit", admit }));
  }

  revoke(
    by: Signer,
    member: Signer,
    options: { role?: Role; tips?: Intention[]; after?: Uint8Array[] } = {},
  ) {
    const { role = NONE, tips = [this.tipOf(member)].filter(({ seq }) => seq > 0), after = [] } = options;
    const revoke: weaver.Revoke = {
      member: member.publicKey,
      role,
      nonce: this.#nonce(),
      tips: tips.map(({ id }) => id),
      after: concatBytes(...after),
      children: [],
      sinceMs: 0n,
    };
    const { id } = this.write(by, system({ oneofKind: "revoke", revoke }), { cites: tips });
    return { id, name: revocationName(by.publicKey, revoke.nonce) };
  }

  stepDown(member: Signer, role: Role, prev = this.tipOf(member)) {
    const stepDown = { member: member.publicKey, role, nonce: this.#nonce(), signature: NOTHING };
    const { id } = this.write(member, system({ oneofKind: "stepDown", stepDown }), { prev });
    return { id, name: revocationName(member.publicKey, stepDown.nonce) };
  }

  /** Delivers one at a time, so that writes are applied before they are cut. Also in other orders, and all at once. */
  settle(type: StoreType = kvstore): Replica {
    const byAuthor = [...Map.groupBy(this.all, ({ intention }) => intention.author).values()];
    const orders = [this.all, byAuthor.flat(), byAuthor.toReversed().flat(), this.all.toReversed()];
    const [first, ...others] = [...orders.map((order) => order.map((each) => [each])), [this.all]].map(
      (batches) => {
        const replica = this.world.replica({ type });
        for (const batch of batches) {
          replica.ingest(batch);
          while (replica.catchUp().more);
        }
        return replica;
      },
    );
    for (const other of others) {
      expect(picture(other)).toEqual(picture(first!));
      expect(other.projection.cuts()).toEqual(first!.projection.cuts());
    }
    return first!;
  }

  #nonce(): Uint8Array {
    return sha256(utf8(`${this.all.length}`)).slice(0, 16);
  }
}

/** Ann and Ben are admins, in this order. Cat and Dan are writers. */
function team(): History {
  const history = new History();
  for (const admin of [ann, ben]) history.admit(history.owner, admin, Role.ADMIN);
  for (const writer of [cat, dan]) history.admit(history.owner, writer, Role.WRITER);
  return history;
}

function shown({ projection }: Replica): string[] {
  const inspect = kvstore.methods.get("inspect")!;
  if (inspect.kind !== "query") throw new Error("inspect is a query");
  const reply = inspect.run({ read: projection.app } as QueryContext<object>, { key: utf8("k") });
  return (reply as { heads: { value?: Uint8Array }[] }).heads.map(({ value }) =>
    new TextDecoder().decode(value),
  );
}

function isCut({ projection }: Replica, ...writes: { id: IntentionId }[]): boolean[] {
  return writes.map(({ id }) => projection.poisonReason(id) === PoisonReason.cut);
}

function rolesOf({ system: state }: Replica, ...members: Signer[]): Role[] {
  return members.map(({ publicKey }) => state.roleNow(publicKey));
}

describe.each([
  ["undoes writes", kvstore],
  ["is rebuilt", { ...kvstore, undo: undefined }],
])("in a store type that %s", (_, type) => {
  it("a cut write gives back what it replaced, unless somebody has built on it", () => {
    const history = team();
    const first = history.put(ann, "v1");
    const cut = history.put(dan, "cut", first);
    history.revoke(ben, dan, { tips: [] });
    expect(shown(history.settle(type))).toEqual(["v1"]);
    history.put(cat, "v2", cut);
    expect(shown(history.settle(type))).toEqual(["v2"]);
  });

  it("a fork below the cut is cut, and each branch that the cut names is kept", () => {
    const history = team();
    const one = history.put(dan, "1");
    const two = history.put(dan, "2");
    const honest = history.write(dan, putOps("k", "restored"), { prev: one });
    const backdated = history.write(dan, putOps("k", "backdated"), { prev: one });
    history.revoke(ann, dan, { tips: [two, honest] });
    const later = history.write(dan, putOps("k", "later"), { prev: two });
    expect(isCut(history.settle(type), one, two, honest, backdated, later)).toEqual([
      false,
      false,
      false,
      true,
      true,
    ]);
  });

  it("writes count again if their revocation is cut itself", () => {
    const history = team();
    const write = history.put(dan, "kept");
    const { id } = history.revoke(ben, dan, { tips: [] });
    history.revoke(history.owner, ben, { tips: [] });
    const replica = history.settle(type);
    expect([shown(replica), isCut(replica, write), replica.system.voidReason(id)]).toEqual([
      ["kept"],
      [false],
      VoidReason.cut,
    ]);
  });
});

it("a write must lie within the cuts of all revocations", () => {
  const history = team();
  const writes = [history.put(dan, "1"), history.put(dan, "2"), history.put(dan, "3")];
  history.revoke(ann, dan, { tips: [writes[1]!] });
  history.revoke(ben, dan, { tips: [writes[0]!] });
  expect(isCut(history.settle(), ...writes)).toEqual([false, true, true]);
});

it("the earlier admin wins a mutual revocation, even if the other one dates its own earlier", () => {
  const history = team();
  const lost = history.revoke(ben, ann, { tips: [] });
  history.revoke(ann, ben);
  const replica = history.settle();
  expect(rolesOf(replica, ann, ben)).toEqual([Role.ADMIN, NONE]);
  expect(replica.system.voidReason(lost.id)).toBe(VoidReason.outranked);
});

it("the writes of a member that was admitted beyond a cut are witnessed, but have no effect", () => {
  const history = team();
  const eve = signerNamed("eve");
  history.admit(ben, eve, Role.WRITER);
  const write = history.put(eve, "x");
  history.revoke(ann, ben, { tips: [] });
  const replica = history.settle();
  expect([replica.log.has(write.id), isCut(replica, write), rolesOf(replica, eve)]).toEqual([
    true,
    [true],
    [NONE],
  ]);
});

it("a concurrent grant does not lift a removal, and a member cannot lift its own", () => {
  const history = team();
  const { name } = history.revoke(ann, ben);
  history.admit(ben, ben, Role.ADMIN, [name]);
  history.admit(history.owner, ben, Role.ADMIN);
  expect(rolesOf(history.settle(), ben)).toEqual([NONE]);
  history.admit(ann, ben, Role.WRITER, [name]);
  expect(rolesOf(history.settle(), ben)).toEqual([Role.WRITER]);
});

it("a cut that names a tip without citing it has no effect", () => {
  const history = team();
  const tips = [history.put(dan, "1").id];
  const revoke = {
    member: dan.publicKey,
    role: NONE,
    nonce: new Uint8Array(16),
    tips,
    after: NOTHING,
    children: [],
    sinceMs: 0n,
  };
  history.write(ann, system({ oneofKind: "revoke", revoke }));
  expect(rolesOf(history.settle(), dan)).toEqual([Role.WRITER]);
});

describe("a step down", () => {
  it("stays although an earlier cut excludes it", () => {
    const history = team();
    history.stepDown(ann, Role.READER);
    history.revoke(history.owner, ann, { role: Role.WRITER, tips: [] });
    expect(rolesOf(history.settle(), ann)).toEqual([Role.READER]);
  });

  it("lowers the rank only for revocations that have seen it", () => {
    const history = team();
    history.revoke(ben, ann);
    const { name } = history.stepDown(ann, Role.WRITER);
    expect(rolesOf(history.settle(), ann)).toEqual([Role.WRITER]);
    history.revoke(ben, ann, { after: [name] });
    expect(rolesOf(history.settle(), ann)).toEqual([NONE]);
  });

  it("cannot erase what the cut of a removal has kept", () => {
    const history = team();
    history.stepDown(dan, NONE);
    const write = history.write(dan, putOps("k", "kept"), { prev: history.world.first });
    expect(isCut(history.settle(), write)).toEqual([true]);
    history.revoke(ann, dan);
    expect(isCut(history.settle(), write)).toEqual([false]);
  });

  it("of the later of two last owners has no effect", () => {
    const history = team();
    history.admit(history.owner, ann, Role.OWNER);
    history.stepDown(ann, NONE);
    const { id } = history.stepDown(history.owner, NONE);
    const replica = history.settle();
    expect(rolesOf(replica, history.owner, ann)).toEqual([Role.OWNER, NONE]);
    expect(replica.system.voidReason(id)).toBe(VoidReason.lastOwner);
  });
});

it("`apply` gets the role at the place of each write", () => {
  const history = team();
  const roles: string[] = [];
  const type: StoreType = {
    ...kvstore,
    undo: undefined,
    apply: (_tx, { role }) => {
      roles.push(role!);
      return [];
    },
  };
  history.put(cat, "1");
  history.admit(ann, cat, Role.ADMIN);
  history.put(cat, "2");
  history.revoke(ann, cat, { role: Role.WRITER });
  history.put(cat, "3");
  history.world.replica({ type }).ingest(history.all);
  expect(roles).toEqual(["writer", "admin", "writer"]);
});

it("many cut writes are undone in steps, which continue after a restart, and touch no others", () => {
  const history = team();
  for (let count = 0; count < 300; count++) history.put(cat, "other");
  const kept = history.put(dan, "kept");
  for (let count = 0; count < 1000; count++) history.put(dan, "cut", history.tipOf(dan));
  const touched = new Set<Uint8Array>();
  const type: StoreType = {
    ...kvstore,
    undo: (tx, op, applied) => {
      touched.add(op.id);
      kvstore.undo!(tx, op, applied);
    },
  };
  const parts = { type, log: memoryLog(history.world), state: memoryState(kvstore) };
  const replica = history.world.replica(parts);
  replica.ingest(history.all);
  history.revoke(ann, dan, { tips: [kept] });
  replica.ingest(history.all.slice(-1));
  expect([replica.projection.isRebuilding, touched.size < 1000]).toEqual([true, true]);
  const reopened = history.world.replica(parts);
  expect([shown(reopened)[0], touched.size, reopened.projection.cutCount()]).toEqual(["kept", 1000, 1000]);
});

it("any history ends alike in every order, and has an owner", () => {
  const anyStep = fc.record({
    kind: fc.nat(7),
    by: fc.nat(4),
    member: fc.nat(4),
    role: fc.nat(4),
    pick: fc.nat(50),
  });
  fc.assert(
    fc.property(fc.array(anyStep, { minLength: 5, maxLength: 25 }), (steps) => {
      const history = team();
      const people = [history.owner, ann, ben, cat, dan];
      const names: Uint8Array[] = [];
      const writesOf = (author?: Signer) =>
        history.all
          .map(({ intention }) => intention)
          .filter((each) => !author || each.author === author.publicKey);
      for (const { kind, role, pick, ...step } of steps) {
        const by = people[step.by]!;
        const member = people[step.member]!;
        const some = (all: Intention[]) => all.filter((_, at) => at === pick % (all.length + 1));
        const after = names.filter((_, at) => (pick >> at) % 2 === 1);
        if (kind < 3)
          history.put(
            by,
            `${pick}`,
            ...writesOf()
              .slice(-1 - (pick % 4))
              .slice(0, 2),
          );
        else if (kind === 3)
          history.write(by, putOps("k", "fork"), { prev: some(writesOf(by))[0] ?? history.world.first });
        else if (kind === 4) history.admit(by, member, role, after);
        else if (kind === 5) names.push(history.stepDown(by, role).name);
        else if (by !== member)
          names.push(
            history.revoke(by, member, { role: role % 4, tips: some(writesOf(member)), after }).name,
          );
      }
      const replica = history.settle();
      expect(rolesOf(replica, ...people)).toContain(Role.OWNER);
      expect(picture(history.settle({ ...kvstore, undo: undefined }))).toEqual(picture(replica));
    }),
    fuzzRuns(60),
  );
});
