/** Counts the references to the `Tab` of a database. Each open store has a share, and the tab closes with the last one. */
import { closedError, Share, type CalledType } from "@lattice/handle";
import { KVSTORE_TYPE } from "@lattice/kvstore/internal";
import { removePreview } from "./preview-key.ts";
import { endStalePushes } from "./push/end-stale-pushes.ts";
import { removeUnsavedTyping } from "./remove-unsaved-typing.ts";
import type { Calls } from "./tabs/calls.ts";
import { Tab, type TabOptions } from "./tabs/tab.ts";
import type { NamedType } from "./tabs/term.ts";

interface Shared {
  readonly tab: Tab;
  shareCount: number;
}

const sharedByDatabase = new Map<string, Shared>();

export class TabShare extends Share {
  readonly #options: TabOptions;
  readonly #shared: Shared;
  readonly calls: Calls;
  /** `team.push` saves its record there. */
  readonly database: string;

  constructor(options: TabOptions) {
    super();
    const known = sharedByDatabase.get(options.database);
    this.#options = options;
    this.database = options.database;
    this.#shared = known?.tab.isClosed === false ? known : { tab: new Tab(options), shareCount: 0 };
    sharedByDatabase.set(options.database, this.#shared);
    this.#shared.shareCount += 1;
    this.#shared.tab.addTypes(options.types);
    this.calls = this.#shared.tab.calls;
  }

  another(type: NamedType): TabShare {
    this.assertOpen();
    if (this.#shared.tab.isClosed) throw closedError();
    return new TabShare({ ...this.#options, types: [...this.#options.types, type] });
  }

  /** A watch that starts again would not report the keys that were deleted meanwhile. */
  override gapOf({ type, service }: CalledType, method: string): Uint8Array | undefined {
    if (type !== KVSTORE_TYPE || method !== "Watch") return undefined;
    // The type's own message is used, so that a page without a map does not load that code.
    const event = service.methods.find(({ name }) => name === method)!.O;
    return event.toBinary(event.fromJson({ kind: "KIND_GAP" }));
  }

  /** Waits for a call that replaces the identity, and then ends all shares of the tab. A sign-out names the former key. */
  async replacingIdentity(call: Promise<string | void>): Promise<void> {
    const formerKey = await call;
    if (formerKey) removeUnsavedTyping(formerKey);
    this.#shared.tab.endIdentity();
    await this.#shared.tab.close();
    await removePreview(this.database);
    await endStalePushes();
  }

  override noteStoreGivenUp(): void {
    void removePreview(this.database);
  }

  protected async release(): Promise<void> {
    if (--this.#shared.shareCount === 0) await this.#shared.tab.close();
  }
}
