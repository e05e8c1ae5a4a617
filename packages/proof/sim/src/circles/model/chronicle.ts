/** Looks at all nodes after each step. It keeps every op and sealed value that any of them has ever had, and each standpoint. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { keyIdIn, type RootCipher, type StoreKey } from "@lattice/keyring";
import { equalBytes, toHex, type Hash, type IntentionId, type PubKey } from "@lattice/model";
import { rowsV1 } from "@lattice/rows";
import { parseStoredCircleTable } from "@lattice/rows/circles";
import { circleIdOf, type ValuePlace } from "@lattice/store/internal/circles";
import type { Person } from "../../life/person.ts";
import { rootOn } from "../../life/step.ts";
import type { Team } from "../../life/team.ts";
import { Violation } from "../../violation.ts";
import { appPayload } from "../../workloads/app-payload.ts";
import { noteIn, sealedIn } from "./formats.ts";
import type { KnownCircle } from "./known-circle.ts";
import { Standpoint, type KnownOp } from "./standpoint.ts";

/** Every honest value begins with this. */
export const PLANTED = "planted ";

/** A value that an honest app has written. */
export interface SealedValue extends ValuePlace {
  readonly circle: KnownCircle;
  readonly author: Person;
  readonly json: string;
  readonly sealed: Uint8Array;
  /** What its author knew when it began the write. */
  readonly standpoint: Standpoint;
}

const MEMBER_OPS: ReadonlySet<string | undefined> = new Set(["admit", "revoke", "stepDown"]);

export class Chronicle {
  readonly #team: Team & { readonly circles: readonly KnownCircle[] };
  /** By name. */
  readonly ops = new Map<string, KnownOp>();
  /** By their stored JSON. */
  readonly values = new Map<string, SealedValue>();
  /** By the names of their changes. */
  readonly standpoints = new Map<string, Standpoint>();
  /** The stored JSON of the values that modified apps have made. */
  readonly forged = new Set<string>();
  readonly #latest = new Map<Person, Standpoint>();
  readonly #atWrite = new Map<Person, Standpoint>();
  /** How far each log was read. */
  readonly #heads = new WeakMap<Store["log"], number>();
  #root: { readonly genesisHash: Hash; readonly firstKey: StoreKey } | undefined;

  constructor(team: Team & { readonly circles: readonly KnownCircle[] }) {
    this.#team = team;
  }

  /** Every member knows these. */
  get root(): { readonly genesisHash: Hash; readonly firstKey: StoreKey } {
    if (this.#root !== undefined) return this.#root;
    const root = rootOn(this.#team, this.#team.owner)!;
    const firstKey = (cipherOf(root) as RootCipher).keyring.firstKey()!;
    return (this.#root = { genesisHash: root.genesisHash, firstKey });
  }

  watch(): void {
    for (const person of this.#team.people)
      for (const store of person.machine.stores()) {
        if (!store.isOpen) continue;
        const { log } = store;
        const readWseq = this.#heads.get(log) ?? 0;
        if (readWseq === log.head.wseq || store.replica.projection.isSystemBehind) continue;
        this.#heads.set(log, log.head.wseq);
        if (store.parent === undefined) this.#readRoot(person, store);
        else this.#readRows(person, store, readWseq + 1);
      }
  }

  /** Undefined unless the node runs and has the root. */
  standpointOf(person: Person): Standpoint | undefined {
    this.watch();
    return rootOn(this.#team, person)?.isOpen === true ? this.#latest.get(person) : undefined;
  }

  beginWrite(person: Person): void {
    const standpoint = this.standpointOf(person);
    if (standpoint !== undefined) this.#atWrite.set(person, standpoint);
  }

  keyNotes(): KnownOp[] {
    return [...this.ops.values()].filter(({ note }) => note?.oneofKind === "key");
  }

  /** A modified app may have copied the note. */
  notesWithKeyOf(sealed: Uint8Array): KnownOp[] {
    return this.keyNotes().filter(
      ({ note }) => note?.oneofKind === "key" && equalBytes(note.key.id, keyIdIn(sealed)!),
    );
  }

  #readRoot(person: Person, root: Store): void {
    const ops = Array.from(root.system.opIds(), (id) => this.#opOf(root, id));
    const changes = ops.filter(({ op, note }) =>
      note ? note.oneofKind !== "key" : MEMBER_OPS.has(op.op.oneofKind),
    );
    if (changes.length === 0) return;
    const name = changes.map((each) => each.name).join();
    if (!this.standpoints.has(name))
      this.standpoints.set(name, new Standpoint(root, changes, this.#team.circles));
    this.#latest.set(person, this.standpoints.get(name)!);
  }

  #opOf({ system }: Store, id: IntentionId): KnownOp {
    const name = toHex(id);
    if (this.ops.has(name)) return this.ops.get(name)!;
    const row = system.op(id)!;
    const at = {
      name,
      id: id.slice() as IntentionId,
      author: new Uint8Array(row.author) as PubKey,
      op: row.op!,
    };
    const found = noteIn(at.op, { key: this.root.firstKey, author: at.author });
    const circleId =
      found && circleIdOf(found.name === "" ? { people: found.people as PubKey[] } : { name: found.name });
    const known = found ? { ...at, note: found.note, circle: this.#circleWith(circleId!) } : at;
    this.ops.set(name, known);
    return known;
  }

  #readRows(person: Person, store: Store, from: number): void {
    for (const { intention } of store.log.records({ from })) {
      const op = appPayload(store, intention, rowsV1.RowsOp);
      if (op !== undefined && Buffer.from(rowsV1.RowsOp.toBinary(op)).includes(PLANTED))
        throw new Violation("plain", `a planted text is in the log of ${person.name}`);
      for (const { table, id, cells } of op?.rows ?? [])
        for (const { field, value } of cells)
          if (equalBytes(intention.author, person.machine.key))
            this.#noteValue(person, { table, id, field }, value);
          else this.#noteArrival(person, value);
    }
  }

  #noteArrival(person: Person, json: string): void {
    const value = this.values.get(json);
    const root = rootOn(this.#team, person);
    if (value === undefined || root?.isOpen !== true) return;
    if (!this.notesWithKeyOf(value.sealed).some(({ id }) => root.log.has(id)))
      this.#team.trace.count("values that overtook their key");
  }

  #noteValue(author: Person, place: ValuePlace, json: string): void {
    const sealed = sealedIn(json);
    if (sealed === undefined || this.values.has(json) || this.forged.has(json)) return;
    const circle = this.#circleWith(parseStoredCircleTable(place.table)!.circleId);
    this.values.set(json, { ...place, circle, author, json, sealed, standpoint: this.#atWrite.get(author)! });
  }

  #circleWith(id: Uint8Array): KnownCircle {
    return this.#team.circles.find((each) => equalBytes(each.id, id))!;
  }
}
