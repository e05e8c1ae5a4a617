/** The typed stores of a member. */
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import type { CallContext } from "@lattice/grpc-front";
import {
  didYouMean,
  HybridClock,
  LatticeError,
  sha256,
  systemClock,
  systemRandom,
  toHex,
  utf8,
  type PubKey,
} from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { refusePut, refuseRead, type KeyChecker } from "../auth/key-checks.ts";
import type { AuthGate } from "../auth/auth-gate.ts";
import type { StoreChange, StoreTypes } from "./apply-store-request.ts";
import { STORE_COUNT_MAX, STORE_NAME_BYTES_MAX } from "./limits.ts";
import { StoreInstance, type StorePorts } from "./store-instance.ts";
import { StoreState, storesOf, type Tables } from "./store-state.ts";
import type { StoreRow } from "./store-rows.ts";
import type { StoreOutcome, StoreRequest } from "./store-request.ts";

export interface StoreHostOptions {
  readonly clusterId: number;
  readonly types: StoreTypes;
  /** The stores that this member creates after its start: store types by name. */
  readonly wanted: Readonly<Record<string, string>>;
  readonly tables: Tables;
  readonly propose: (request: StoreRequest) => Promise<StoreOutcome>;
  readonly readBarrier: () => Promise<void>;
  readonly atLeader: StorePorts["atLeader"];
  readonly isLeader: () => boolean;
  readonly onFull?: StorePorts["onFull"];
  readonly requireSchema: StorePorts["requireSchema"];
  readonly commonSchema: StorePorts["commonSchema"];
  /** Throws `failed-precondition` if the cluster cannot create a store of this type now. */
  readonly requireCreatable: (type: StoreType) => void;
  readonly gate: AuthGate;
  readonly checker: KeyChecker;
}

const ID_BYTES = 16;
/** etcd's permissions apply to keys. A store needs permission for the key of this prefix and its name. */
const KEY_PREFIX = "lattice/stores/";

export class StoreHost {
  readonly #options: StoreHostOptions;
  readonly #instances = new Map<string, StoreInstance>();
  readonly #ports: StorePorts;

  constructor(options: StoreHostOptions) {
    this.#options = options;
    const { propose, readBarrier, atLeader, isLeader, requireSchema, commonSchema } = options;
    this.#ports = {
      // A hash instead of a public key: it is the same on all members, and nobody can sign with it.
      author: sha256(utf8(`lattice cluster ${options.clusterId.toString(16)}`)) as Uint8Array as PubKey,
      clock: new HybridClock(systemClock),
      propose,
      readBarrier,
      atLeader,
      isLeader,
      requireSchema,
      commonSchema,
      onFull: options.onFull,
    };
  }

  get types(): readonly StoreType[] {
    return [...this.#options.types.values()];
  }

  get author(): PubKey {
    return this.#ports.author;
  }

  rows(): readonly StoreRow[] {
    return storesOf(this.#options.tables);
  }

  /** Why this member cannot use the store, or an empty string. */
  problemOf({ type }: StoreRow): string {
    return this.#options.types.has(type)
      ? ""
      : `this member does not know the type ${type}: load it with --types`;
  }

  /** Creates a wanted store now if it is missing, because a member serves clients before it has created its stores. */
  async createIfWanted(name: string): Promise<void> {
    const { wanted } = this.#options;
    if (Object.hasOwn(wanted, name) && !this.#has(name)) await this.create(name, wanted[name]!);
  }

  /** Finds a store by name, id, or a unique prefix of its id. Throws `not-found` or `ambiguous`. */
  resolve(text: string): StoreRow {
    const rows = this.rows();
    const named = rows.find(({ name }) => name === text);
    if (named !== undefined) return named;
    const digits = text.toLowerCase().replaceAll("-", "");
    const found = rows.filter(({ id }) => digits !== "" && toHex(id).startsWith(digits));
    if (found.length === 1) return found[0]!;
    if (found.length > 1)
      throw new LatticeError("ambiguous", `several stores have an id that starts with ${text}`);
    const known = rows.map(({ name }) => name);
    const hint = didYouMean(text, known) || (known.length === 0 ? "" : `, only: ${known.join(", ")}`);
    throw new LatticeError("not-found", `there is no store "${text}"${hint}`);
  }

  /** Throws like `resolve`, and `failed-precondition` if this member does not know the type. */
  open(text: string): StoreInstance {
    const row = this.resolve(text);
    const open = this.#instances.get(row.name);
    if (open !== undefined) return open;
    const type = this.#options.types.get(row.type);
    if (type === undefined)
      throw new LatticeError("failed-precondition", `"${row.name}": ${this.problemOf(row)}`);
    const state = new StoreState({ name: row.name, type, tables: this.#options.tables });
    const instance = new StoreInstance(state, this.#ports);
    this.#instances.set(row.name, instance);
    return instance;
  }

  /** Opens the oldest store of a type, which the type's own gRPC service uses. */
  async openOfType(type: string): Promise<StoreInstance> {
    const [first] = Object.entries(this.#options.wanted).find(([, each]) => each === type) ?? [];
    if (first !== undefined && !this.rows().some((row) => row.type === type))
      await this.createIfWanted(first);
    const row = this.rows()
      .filter((each) => each.type === type)
      .toSorted((a, b) => a.number - b.number)[0];
    if (row === undefined) throw new LatticeError("not-found", `there is no store of type ${type} yet`);
    return this.open(row.name);
  }

  /**
   * Returns the existing store if it has the same name and type. Rejects with `already-exists` if it has
   * another type.
   */
  async create(name: string, typeName: string): Promise<StoreRow> {
    const type = this.#typeOf(typeName);
    if (name === "" || utf8(name).length > STORE_NAME_BYTES_MAX || /\p{C}/u.test(name)) {
      throw new LatticeError(
        "invalid-argument",
        `the name of a store must have 1 to ${STORE_NAME_BYTES_MAX} bytes`,
      );
    }
    const { layout = 1 } = type;
    // Another member may have created it, or an earlier request whose answer was lost.
    if (!this.#has(name)) await this.#options.readBarrier();
    const schema = this.#firstSchemaOf(type);
    if (!this.#has(name)) this.#options.requireCreatable({ ...type, schema });
    await this.#options.propose({
      kind: "create",
      name,
      type: type.type,
      id: systemRandom.bytes(ID_BYTES),
      schema,
      layout,
    });
    const row = this.rows().find((each) => each.name === name);
    if (row === undefined)
      throw new LatticeError(
        "resource-exhausted",
        `the cluster already has ${STORE_COUNT_MAX} stores, the maximum`,
      );
    if (row.type !== type.type)
      throw new LatticeError("already-exists", `"${name}" is a store of type ${row.type}`);
    return row;
  }

  /** A type with `previous` starts in the highest version that all members report, or that another store needs already. */
  #firstSchemaOf(type: StoreType): number {
    if (type.oldestSchema === undefined) return type.firstSchema ?? type.schema;
    const needed = this.rows().flatMap((row) => (row.type === type.type ? row.schema : []));
    return Math.max(type.oldestSchema, this.#options.commonSchema(type), ...needed);
  }

  #has(name: string): boolean {
    return this.rows().some((row) => row.name === name);
  }

  /** Rejects with an `EtcdError` if the caller lacks permission for the store. */
  async admit(call: CallContext, store: string, what: "read" | "write"): Promise<void> {
    const { gate, checker } = this.#options;
    const key = utf8(`${KEY_PREFIX}${store}`);
    await gate.asCaller(call, (user) => {
      const refusal =
        what === "read"
          ? refuseRead(checker, user, { key, rangeEnd: new Uint8Array(0) })
          : refusePut(checker, user, etcdserverpb.PutRequest.create({ key }));
      if (refusal instanceof EtcdError) throw refusal;
    });
  }

  applied(changes: readonly StoreChange[]): void {
    for (const change of changes) this.#instances.get(change.store)?.applied(change);
  }

  replaced(): void {
    for (const instance of this.#instances.values()) instance.replaced();
  }

  leaderChanged(): void {
    for (const instance of this.#instances.values()) instance.leaderChanged();
  }

  close(): void {
    for (const instance of this.#instances.values()) instance.close();
  }

  #typeOf(name: string): StoreType {
    const { types } = this.#options;
    const [only] = types.size === 1 ? types.values() : [];
    const type = name === "" ? only : types.get(name);
    if (type !== undefined) return type;
    const known = [...types.keys()].join(", ");
    const what = name === "" ? "no store type given" : `there is no store type ${name}`;
    throw new LatticeError("invalid-argument", `${what}; this cluster has ${known === "" ? "none" : known}`);
  }
}
