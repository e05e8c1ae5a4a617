/** A team whose writes to a JSON type a test forges, with any time and any parent. */
import { hlcFromMs, type Hlc, type Intention, type Signer } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { JsonStoreType, QueryContext } from "@lattice/store";
import { KeyKind, LEVEL_BASE, PEOPLE_LEVEL, Role, signConsent } from "@lattice/systemstore";
import { signerNamed } from "@lattice/testkit";
import { app, setSchemaOps, system } from "../../../../test/harness/stores/ops.ts";
import { START_MS, World, type Forged } from "../../../../test/harness/stores/world.ts";
import type { Replica } from "../../src/index.ts";

export const [ann, phone, ben] = ["ann", "ann's phone", "ben"].map(signerNamed) as [Signer, Signer, Signer];

export const anyOp = { "~standard": { validate: (value: unknown) => ({ value }) } };

/** Ann is an admin with two devices, and Ben is a writer. */
export class OrderedTeam {
  readonly world: World;
  readonly founding: Forged[] = [];
  readonly #type: JsonStoreType;
  readonly #tips = new Map<Signer, Intention>();

  constructor(type: JsonStoreType) {
    this.#type = type;
    this.world = new World(type);
    const { owner, first } = this.world;
    const found = (by: Signer, ops: Uint8Array): void => {
      const condition = by === owner ? [] : [this.tipOf(owner).id];
      this.founding.push(this.#note(by, this.world.forge(by, this.tipOf(by), { ops, condition })));
    };
    const admission = (member: Signer, role: Role, person: Signer): Uint8Array => {
      const consent = signConsent(member, first.hash, {
        person: person.publicKey,
        kind: KeyKind.UNSPECIFIED,
      });
      const admit = { member: member.publicKey, role, secretHash: new Uint8Array(0), name: "", consent };
      return system({ oneofKind: "admit", admit });
    };
    found(owner, setSchemaOps(LEVEL_BASE + PEOPLE_LEVEL));
    found(owner, admission(ann, Role.ADMIN, ann));
    found(owner, admission(ben, Role.WRITER, ben));
    found(ann, admission(phone, Role.ADMIN, ann));
  }

  tipOf(author: Signer): Intention {
    return this.#tips.get(author) ?? this.world.first;
  }

  /** The write is dated `ms` after the founding, or just after `prev`. Another `prev` than the tip makes a fork. */
  write(author: Signer, op: object, ms: number, prev = this.tipOf(author)): Forged {
    const ops = app(this.#type.payload.toBinary(this.#type.json.encode(op)));
    const time = hlcFromMs(START_MS + 1 + ms);
    const timestamp = time > prev.timestamp ? time : ((prev.timestamp + 1n) as Hlc);
    return this.#note(author, this.world.forge(author, prev, { ops, timestamp }));
  }

  /** A person admits a key as their device, even if it belongs to another person already. */
  adopt(person: Signer, member: Signer): Forged {
    const { owner, first } = this.world;
    const consent = signConsent(member, first.hash, { person: person.publicKey, kind: KeyKind.UNSPECIFIED });
    const admit = {
      member: member.publicKey,
      role: Role.WRITER,
      secretHash: new Uint8Array(0),
      name: "",
      consent,
    };
    const ops = system({ oneofKind: "admit", admit });
    return this.#note(
      person,
      this.world.forge(person, this.tipOf(person), { ops, condition: [this.tipOf(owner).id] }),
    );
  }

  /** The owner removes a device. Only `kept` and the writes before it in its chain still count. */
  remove(member: Signer, kept: Intention): Forged {
    const { owner, first } = this.world;
    const tips = kept === first ? [] : [kept.id];
    const revoke: weaver.Revoke = {
      member: member.publicKey,
      role: Role.UNSPECIFIED,
      nonce: member.publicKey.slice(0, 16),
      tips,
      after: new Uint8Array(0),
      children: [],
      sinceMs: 0n,
    };
    const prev = this.tipOf(owner);
    const timestamp = ((kept.timestamp > prev.timestamp ? kept : prev).timestamp + 1_000n) as Hlc;
    const ops = system({ oneofKind: "revoke", revoke });
    return this.#note(owner, this.world.forge(owner, prev, { ops, condition: tips, timestamp }));
  }

  /** The owner writes any ops, such as a raise. They are dated like those of `write`. */
  writeAsOwner(ops: Uint8Array, ms: number): Forged {
    const { owner } = this.world;
    const prev = this.tipOf(owner);
    const time = hlcFromMs(START_MS + 1 + ms);
    const timestamp = time > prev.timestamp ? time : ((prev.timestamp + 1n) as Hlc);
    return this.#note(owner, this.world.forge(owner, prev, { ops, timestamp }));
  }

  /** A copy that has the founding, and then each of these batches. */
  copy(...batches: (readonly Forged[])[]): Replica {
    const replica = this.world.replica();
    for (const batch of [this.founding, ...batches]) receive(replica, batch);
    return replica;
  }

  valueIn({ projection }: Replica): unknown {
    const read = this.#type.methods.get("read")!;
    if (read.kind !== "query") throw new Error("read is a query");
    const reply = read.run({ read: projection.app } as QueryContext<object>, {}) as { value: string };
    return JSON.parse(reply.value);
  }

  #note(author: Signer, forged: Forged): Forged {
    this.#tips.set(author, forged.intention);
    return forged;
  }
}

export function receive(replica: Replica, batch: readonly Forged[]): void {
  replica.ingest(batch);
  while (replica.catchUp().more);
}
