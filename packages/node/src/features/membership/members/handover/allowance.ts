/**
 * Limits how much data a node takes from a removed person (weaver.md §7). A removed device may still deliver the writes
 * and files that it made offline before its removal. That is a *handover*. Without a limit, it could fill the disks of
 * the team.
 *
 * The removal's *cut* names the device's last writes that count, so all writes beyond it are charged as handed over.
 *
 * The bound is for the whole person, who could otherwise multiply it by adding devices beforehand. Writes are counted
 * in the logs, so those that other nodes have taken count too. Files stay where they were taken, so each node notes its
 * own in a `Ledger`.
 */
import type { Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, toHex, type FileRef, type PubKey } from "@lattice/model";
import { HANDOVER_BYTES_MAX, HANDOVER_FILE_BYTES_MIN, HANDOVER_OPEN_MS } from "../../../../limits.ts";
import { cutsOf } from "../revocations.ts";
import type { HandoverPorts } from "./handover-ports.ts";
import { endedTermsOf, type Removal } from "./removal.ts";
import { costOf } from "./screen-writes.ts";

/** What this node saves about one allowance, as JSON in its settings. */
interface Ledger {
  /** When the handover ends. Absent until something is taken. */
  endMs?: number;
  /** The cost of all files that have begun to arrive. */
  fileBytes: number;
  /** Whether each file that counts has arrived completely, by its name. */
  readonly files: Record<string, boolean>;
}

export class Allowance {
  /** Names the person's latest revocation. A further one resets the deadline and the files, but not the writes. */
  readonly name: string;
  readonly #root: Store;
  /** All keys that the person has ever had. */
  readonly #keys: readonly PubKey[];
  readonly #ports: HandoverPorts;
  readonly #ledger: Ledger;
  /** Undefined until the logs have been read. */
  #writeBytes: number | undefined;

  constructor(root: Store, { member }: Removal, ports: HandoverPorts) {
    this.#root = root;
    this.#keys = root.system.keysOf(member);
    this.#ports = ports;
    const ids = this.#keys.flatMap((key) => ports.membership.revocationsOf(root, key).map(({ id }) => id));
    // Ids sort by time.
    this.name = `handover/${toHex(ids.sort(compareBytes).at(-1)!)}`;
    const stored = ports.inventory.setting(this.name);
    this.#ledger = stored === undefined ? { fileBytes: 0, files: {} } : (JSON.parse(stored) as Ledger);
  }

  get isOpen(): boolean {
    return this.#ports.clock.now() < (this.#ledger.endMs ?? Infinity);
  }

  leftBytes(): number {
    // Only a *keeper*, a server that stores the data of teams, has quotas. There, the whole handover gets at most half
    // of the room that the team has now, so it cannot fill the quota.
    const roomBytes = this.#ports.keeping?.handovers?.roomBytes() ?? Infinity;
    return Math.min(HANDOVER_BYTES_MAX, roomBytes / 2) - this.#ledger.fileBytes - this.#countWrites();
  }

  /** Must be called before the writes are in the log, or `#countWrites` could count them too. */
  noteWrites(cost: number): void {
    this.#writeBytes = this.#countWrites() + cost;
  }

  hasFile(name: string): boolean {
    return this.#ledger.files[name] === true;
  }

  /**
   * Counts a file before its first byte, and only once if its transfer is repeated. Resolves with false if it does not
   * fit. The minimum cost bounds the number of files too.
   */
  async beginFile(name: string, { size }: FileRef): Promise<boolean> {
    if (name in this.#ledger.files) return true;
    const cost = Math.max(Number(size), HANDOVER_FILE_BYTES_MIN);
    if (cost > this.leftBytes()) return false;
    this.#ledger.fileBytes += cost;
    this.#ledger.files[name] = false;
    await this.save();
    return true;
  }

  endFile(name: string): Promise<void> {
    this.#ledger.files[name] = true;
    return this.save();
  }

  /**
   * The first call sets a deadline, or a trickle of writes could delay the pruning of the log without end. `isHostile`
   * says that a device has sent an invalid write, which no honest one does, and ends the handover.
   */
  save({ isHostile = false } = {}): Promise<void> {
    const { clock, inventory } = this.#ports;
    this.#ledger.endMs = isHostile ? 0 : (this.#ledger.endMs ?? clock.now() + HANDOVER_OPEN_MS);
    return inventory.putSetting(this.name, JSON.stringify(this.#ledger));
  }

  #countWrites(): number {
    const root = this.#root;
    this.#writeBytes ??= [root, ...this.#ports.catalog.below(root)]
      .flatMap((store) => this.#keys.map((key) => cutBytesOf(store, { root, key })))
      .reduce((sum, bytes) => sum + bytes, 0);
    return this.#writeBytes;
  }
}

/**
 * The cost of a former member's writes beyond the cuts of its last grant of a role, its `term`. Each revocation of that
 * grant has a cut, and a write counts in the store only if all of them keep it. A store without a cut takes no
 * handover, so it costs nothing. After a fork there are several tips, and `seen` counts their common past once.
 */
function cutBytesOf(store: Store, { root, key }: { root: Store; key: PubKey }): number {
  const term = root.system.isFormerMember(key) ? endedTermsOf(root, key).at(-1) : undefined;
  const cuts = term === undefined ? [] : cutsOf(store, term);
  const { local } = store.history;
  const seen = new Set<string>();
  let bytes = 0;
  for (const tip of local.tips(key)) {
    // The walk back also ends at the store's first write (`seq` 0), at a snapshot, or once the allowance is used up.
    let write = local.get(tip.id)?.intention;
    while (write?.seq && bytes <= HANDOVER_BYTES_MAX && !seen.has(bytesKey(write.id))) {
      const { id, storePrev } = write;
      if (cuts.every(({ tips }) => isWithinCut(store, id, tips))) break;
      seen.add(bytesKey(id));
      bytes += costOf(write);
      write = local.get(storePrev)?.intention;
    }
  }
  return bytes;
}
