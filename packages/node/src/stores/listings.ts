/**
 * Adds a new child to the list of its parent, after the child's content is complete. Service.
 *
 * A child that starts with content, such as a copy, is built as a hidden draft, so that members never see it half
 * full. Other nodes learn of it only when the parent's log lists it. The inventory and that log cannot change in
 * one step. So the inventory notes what is left to do before the draft is complete, and the node repeats it after
 * a crash or an error.
 */
import { assertEffect, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import {
  bytesKey,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  type StoreId,
  type Reason,
} from "@lattice/model";
import type { Features, NodeFeature } from "../feature.ts";
import type { Inventory } from "./inventory.ts";
import type { Repairs } from "./repairs.ts";
import type { StoreCatalog } from "./store-catalog.ts";

interface ListingsOptions {
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly repairs: Repairs;
  readonly features: Features;
}

interface Waiting {
  readonly id: StoreId;
  attempt?: Promise<void> | undefined;
  /** The error of the last attempt. */
  problem?: LatticeError;
}

export class Listings implements NodeFeature {
  readonly #options: ListingsOptions;
  /** The open stores that wait, by their ids. */
  readonly #waiting = new Map<string, Waiting>();

  constructor(options: ListingsOptions) {
    this.#options = options;
  }

  /** Notes that the parent must list the child under this name. Must be awaited before the draft begins. */
  defer(id: StoreId, name: string): Promise<void> {
    return this.#options.inventory.putUnlistedName(id, name);
  }

  /** Lists the child in its parent. Does nothing unless it was deferred and is no longer a draft. */
  async complete(id: StoreId): Promise<void> {
    const { catalog } = this.#options;
    const waiting = this.#waiting.get(bytesKey(id));
    const child = catalog.get(id)?.store;
    if (waiting === undefined || child === undefined || catalog.isDraft(id)) return;
    // Callers share one attempt, because a second one would see the parent's write before it is durable.
    waiting.attempt ??= this.#attempt(child, waiting).finally(() => {
      waiting.attempt = undefined;
    });
    await waiting.attempt;
  }

  /** Whether other nodes cannot know of the child yet. */
  isUnlisted(child: Store): boolean {
    return (
      this.#waiting.has(bytesKey(child.id)) &&
      this.#parentOf(child)?.system.child(child.genesisHash) === undefined
    );
  }

  #parentOf({ parent }: Store): Store | undefined {
    return parent && this.#options.catalog.byGenesis(parent)?.store;
  }

  async #attempt(child: Store, waiting: Waiting): Promise<void> {
    const { inventory, repairs, features } = this.#options;
    const { id } = child;
    try {
      await repairs.whenAllSwitched();
      const parent = this.#parentOf(child);
      if (parent === undefined) throw new LatticeError("failed-precondition", "its parent is not open");
      await repairs.acrossSwitches(parent, (now) => list(now, child, inventory.unlistedName(id) ?? ""));
      await inventory.putUnlistedName(id, undefined);
    } catch (error) {
      waiting.problem = LatticeError.from(error);
      throw withOutcome(error, "written", unlisted(error));
    }
    this.#waiting.delete(bytesKey(id));
    await features.emit("onStoresChanged");
  }

  attach({ id, parent }: Store): void {
    if (parent !== undefined && this.#options.inventory.unlistedName(id) !== undefined)
      this.#waiting.set(bytesKey(id), { id });
  }

  detach({ id }: Store): void {
    this.#waiting.delete(bytesKey(id));
  }

  onStarted(): Promise<void> {
    return this.onTick();
  }

  async onTick(): Promise<void> {
    const { catalog } = this.#options;
    for (const { id } of this.#waiting.values()) {
      const entry = catalog.get(id);
      const parentBlock = entry && catalog.parentOf(entry.row)?.store?.gate.check("automatic-write");
      if (parentBlock) continue;
      // `findings` reports the error.
      await this.complete(id).catch(() => undefined);
    }
  }

  findings({ id }: Store): Reason[] {
    const problem = this.#waiting.get(bytesKey(id))?.problem;
    return problem === undefined ? [] : [unlisted(problem)];
  }
}

async function list(parent: Store, child: Store, alias: string): Promise<void> {
  if (parent.system.child(child.genesisHash) !== undefined) return;
  assertAdmin(parent, "create a child store");
  const { intention, signature } = child.history.genesis;
  const childAdd = { genesisBody: intention.body, genesisSignature: signature, alias };
  assertEffect(parent, await parent.submitSystem({ oneofKind: "childAdd", childAdd }));
}

function unlisted(error: unknown): Reason {
  return reason`the copy is complete, but other members get it only when this node can add it to its parent: ${reasonOf(error)}`;
}
