/** What a member of an encrypted root writes unasked: the keys that others may lack, also those of circles, and its name (encryption.md §3, §5). Service. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { hasCircles, loadedCirclesOf, usedCirclesOf, type RootCipher } from "@lattice/keyring";
import type { RootCircles } from "@lattice/keyring/circles";
import type { Clock, Random } from "@lattice/model";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import { KEY_DELAY_MS, KEY_DELAY_PER_SESSION_MS, REFUSED_CIRCLE_KEYS_MAX } from "../../../limits.ts";
import type { NodeName } from "../../../stores/node-name.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Keepers } from "../keepers/keepers.ts";

export interface KeyDistributorOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly connector: Connector;
  readonly name: NodeName;
  readonly logged: Logged;
}

interface RootState {
  /** This node's last sequence number at the last call of `#consider`. */
  ownSeq: number;
  pauseCount: number;
  isNaming: boolean;
  cancel?: (() => void) | undefined;
}

export class KeyDistributor implements NodeFeature {
  readonly #options: KeyDistributorOptions;
  readonly #keepers: Keepers;
  readonly #stateByRoot = new Map<Store, RootState>();

  constructor(options: KeyDistributorOptions, keepers: Keepers) {
    this.#options = options;
    this.#keepers = keepers;
  }

  /** Writes the keys that are due now. */
  async passOn(root: Store): Promise<void> {
    if (!this.#stateByRoot.has(root) || !mayWriteUnasked(root)) return;
    await (cipherOf(root) as RootCipher).passKeysOn();
    if (hasCircles(root)) await this.passOnInCircles(root);
  }

  /** Like `passOn`, for the keys of circles alone. If a user has asked for it, it also runs in a restored copy. */
  async passOnInCircles(root: Store, { isAsked = false } = {}): Promise<void> {
    const circles = await usedCirclesOf(root);
    if (circles === undefined || !mayWrite(root)) return;
    const isPaused = this.#stateByRoot.get(root)?.pauseCount !== 0;
    if (isAsked || (!isPaused && mayWriteUnasked(root) && this.#hasRoomFor(root, circles)))
      await circles.passKeysOn();
  }

  /** A full keeper takes a removal only after its author's earlier writes, so many keys must not queue up before it. */
  #hasRoomFor(root: Store, circles: RootCircles): boolean {
    const keepers = this.#keepers;
    const quotas = keepers.identitiesOf(root).flatMap((keeper) => keepers.quotas.of([root], keeper));
    return (
      !quotas.some(({ isRefusing }) => isRefusing) || circles.withDueKey().length <= REFUSED_CIRCLE_KEYS_MAX
    );
  }

  /** A user has asked for this, so it also runs in a restored copy. Until it has, the keys of a newcomer are only in memory. */
  async arrive(root: Store, name: string): Promise<void> {
    if (!mayWrite(root)) return;
    await (cipherOf(root) as RootCipher).passKeysOn();
    await this.#name(root, name);
    const circles = await usedCirclesOf(root);
    if (circles !== undefined && this.#hasRoomFor(root, circles))
      await this.passOnInCircles(root, { isAsked: true });
  }

  /** Does nothing if this node has a name in the store. */
  async #name(root: Store, name: string): Promise<void> {
    const state = this.#stateByRoot.get(root);
    if (state?.isNaming !== false || name === "") return;
    if (root.system.deviceName(root.author) !== "") return;
    state.isNaming = true;
    await root
      .submitSystem({ oneofKind: "setMemberName", setMemberName: { name } })
      .finally(() => (state.isNaming = false));
  }

  /** A node that joins knows too little for a good key. Returns the function that ends the pause. */
  pause(root: Store): () => void {
    const state = this.#stateByRoot.get(root)!;
    state.pauseCount += 1;
    return () => void (state.pauseCount -= 1);
  }

  attach(store: Store): void {
    if (store.parent !== undefined || cipherOf(store) === undefined) return;
    this.#stateByRoot.set(store, {
      ownSeq: store.history.local.ownTip().seq,
      pauseCount: 0,
      isNaming: false,
    });
  }

  detach(store: Store): void {
    this.#stateByRoot.get(store)?.cancel?.();
    this.#stateByRoot.delete(store);
  }

  stop(): void {
    for (const root of this.#stateByRoot.keys()) this.detach(root);
  }

  /** The node may have stopped between a change and the keys that it has made due. */
  onStarted(): Promise<unknown> {
    const roots = [...this.#stateByRoot.keys()].filter(hasCircles);
    return Promise.all(roots.flatMap((root) => this.#consider(root) ?? []));
  }

  onMembersChanged(store: Store): void {
    if (store.parent === undefined) loadedCirclesOf(store)?.noteChange();
  }

  onSystemChanged(store: Store): Promise<void> | undefined {
    return this.#consider(store);
  }

  /** A node that was away learns first whether another member has written the key. */
  onSessionSame({ store }: { readonly store: Store }): Promise<void> | undefined {
    return this.#consider(store);
  }

  /** The author of a change writes the key at once. The others wait for that key, each for a different time. */
  #consider(root: Store): Promise<void> | undefined {
    const { clock, random, connector, logged } = this.#options;
    const state = this.#stateByRoot.get(root);
    if (state?.pauseCount !== 0 || !mayWriteUnasked(root)) return undefined;
    const before = state.ownSeq;
    state.ownSeq = root.history.local.ownTip().seq;
    if (state.ownSeq > before) return this.#writeDue(root);
    const spreadMs = KEY_DELAY_MS + KEY_DELAY_PER_SESSION_MS * connector.sessions(root).length;
    state.cancel ??= clock.after(KEY_DELAY_MS + (spreadMs * random.bytes(1)[0]!) / 256, () => {
      state.cancel = undefined;
      if (state.pauseCount === 0) this.#writeDue(root).catch(logged("pass keys on"));
    });
    return undefined;
  }

  async #writeDue(root: Store): Promise<void> {
    await this.passOn(root);
    if (mayWriteUnasked(root)) await this.#name(root, this.#options.name.value);
  }
}

export function mayWriteUnasked(root: Store): boolean {
  return mayWrite(root) && !root.gate.find("restored");
}

function mayWrite({ isOpen, system, gate, author }: Store): boolean {
  return isOpen && system.isMember(author) && !gate.check("device-write");
}
