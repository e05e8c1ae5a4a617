/** The name that this node gives itself. The inventory stores it, and root stores show it to other members. */
import { LatticeError, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Inventory } from "./inventory.ts";
import { NODE_NAME_CHARS_MAX } from "../limits.ts";

export class NodeName {
  readonly #self: PubKey;
  readonly #inventory: Inventory;

  constructor(options: { self: PubKey; inventory: Inventory }) {
    this.#self = options.self;
    this.#inventory = options.inventory;
  }

  /** Empty if none was set. */
  get value(): string {
    return this.#inventory.setting("name") ?? "";
  }

  async set(name: string): Promise<void> {
    checkName(name, "node");
    await this.#inventory.putSetting("name", name);
  }

  /** After a lost disk, takes the name from the store, unless the user has set a new one. Writes nothing that could fork the log. */
  async restore(store: Store): Promise<void> {
    const known = store.system.deviceName(this.#self);
    if (this.value === "" && known !== "") await this.#inventory.putSetting("name", known);
  }

  /** Writes the name to a store, if this node may write it there and the store does not have the name yet. */
  async publish(store: Store): Promise<void> {
    if (store.gate.find("returning")) return;
    const name = this.value;
    const isMember =
      store.parent === undefined && store.roster.can(this.#self, store.system.hasPeople() ? "read" : "write");
    if (name === "" || !isMember || store.system.deviceName(this.#self) === name) return;
    await store.submitSystem({ oneofKind: "setMemberName", setMemberName: { name } });
  }
}

/** Throws `invalid-argument` if `name` is empty, too long or has control characters. */
export function checkName(name: string, of: "node" | "person"): void {
  if (name.trim() === "" || name.length > NODE_NAME_CHARS_MAX) {
    throw new LatticeError(
      "invalid-argument",
      `the name of a ${of} must have 1 to ${NODE_NAME_CHARS_MAX} characters`,
    );
  }
  if (/\p{Cc}/u.test(name))
    throw new LatticeError(
      "invalid-argument",
      `the name of a ${of} must be one line without control characters`,
    );
}
