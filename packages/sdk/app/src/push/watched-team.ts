/** Follows the members and the keepers of a team that has push enabled, also if the app has not opened it. */
import type { Device, MemberInfo, Share, StoreHandle, StoreStatus } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { shareOf } from "../account/device-calls.ts";
import { rowsService } from "../rows-service.ts";

export interface TeamEvents {
  /** `senders` may have changed. */
  readonly onSenders: () => void;
  /** The team's keepers have changed, or the connection to one of them has. */
  readonly onKeepers: () => void;
  /** This device has left the team or was removed, or the team has ended. */
  readonly onOut: () => void;
}

/** Returns the names of the people who may write, by the keys of their present devices. */
export function sendersOf(members: readonly MemberInfo[]): Record<string, string> {
  const writers = members.filter(({ role }) => role !== undefined && role !== "reader");
  return Object.fromEntries(writers.map(({ key, person }) => [key, person.name]));
}

export class WatchedTeam {
  readonly #id: string;
  /** Unlike the handle, it still answers when the store is deleted. */
  readonly #share: Share;
  readonly #opening: Promise<StoreHandle<unknown>>;
  readonly #closing = new AbortController();
  /** Set when it has stopped by itself. Its owner then makes a new one. */
  hasStopped = false;
  /** See `sendersOf`. Undefined until the node has sent the members. */
  senders: Record<string, string> | undefined;

  constructor(device: Device, id: string, events: TeamEvents) {
    this.#id = id;
    this.#share = shareOf(device);
    this.#opening = device.open(id, { type: rowsService });
    // The owner's next check tries again.
    this.#watch(events).catch(() => undefined);
  }

  opened(): Promise<StoreHandle<unknown>> {
    return this.#opening;
  }

  /** False if that is unknown, as after a sign-out. */
  async isOut(): Promise<boolean> {
    try {
      const { calls } = this.#share;
      const { isDestroyed } = await calls.request("find", { store: this.#id, type: rowsService.type });
      return isDestroyed === true || isOutBy(await calls.request("status", this.#id));
    } catch (error) {
      return LatticeError.from(error).code === "not-found";
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    // A store that has failed to open needs no closing.
    await (await this.#opening.catch(() => undefined))?.close();
    await this.#share.close();
  }

  async #watch(events: TeamEvents): Promise<void> {
    // If this stream fails, the owner's checks find the changes.
    this.#watchKeepers(events).catch(() => undefined);
    // A stream ends or fails if the store is deleted, which `isOut` then finds.
    await Promise.race([this.#watchMembers(events), this.#untilOut()]).catch(() => undefined);
    if (this.#closing.signal.aborted) return;
    if (await this.isOut()) events.onOut();
    this.hasStopped = true;
    await this.close();
  }

  async #watchMembers({ onSenders }: TeamEvents): Promise<void> {
    for await (const members of (await this.#opening).watchMembers({ signal: this.#closing.signal })) {
      this.senders = sendersOf(members);
      onSenders();
    }
  }

  async #watchKeepers({ onKeepers }: TeamEvents): Promise<void> {
    await this.#opening;
    const { signal } = this.#closing;
    for await (const _ of this.#share.calls.stream("watchKeepers", this.#id, { signal })) onKeepers();
  }

  async #untilOut(): Promise<void> {
    for await (const status of (await this.#opening).watchStatus({ signal: this.#closing.signal })) {
      if (isOutBy(status)) return;
    }
  }
}

function isOutBy({ membership }: StoreStatus): boolean {
  return membership === "left" || membership === "removed";
}
