/**
 * A *fleet* is a keeper on several machines, in which one process at a time *owns* each team. This class is all that a
 * process has of a team while it owns that team: the right to change it, its local cache, and the channels of its
 * clients. The ordinary keeper may open and close the team many times meanwhile.
 *
 * The ownership ends with its `Fence`, after a fault or because the team is released. All channels are then aborted, so
 * that clients dial again and reach the next owner. If this process takes the team again, it makes a new `OwnedTeam`.
 */
import { setMaxListeners } from "node:events";
import type { TeamRecord } from "@lattice/keeper";
import { toHex } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { StoredTeam, type StoredTeamOptions } from "../cache/stored-team.ts";
import { TeamCache } from "../cache/team-cache.ts";
import type { Fence } from "../engines/fence.ts";
import { saveRecord } from "../engines/records.ts";
import type { ProcessAddress } from "./lease.ts";

interface ClientChannel {
  readonly channel: Channel;
  /** The client's key, in hex. */
  readonly peer: string;
  /** The process that has the client's connection, and forwards the channel. Undefined if that is this process. */
  readonly entrance: ProcessAddress | undefined;
}

export class OwnedTeam {
  /** The right to change the team in the database. */
  readonly fence: Fence;
  /** What PostgreSQL and the bucket hold of the team. */
  readonly stored: StoredTeam;
  readonly cache: TeamCache;
  #channels: ClientChannel[] = [];
  #savedRecord: TeamRecord | undefined;
  #pinCount = 0;
  #usedMs = -Infinity;

  constructor(fence: Fence, savedRecord: TeamRecord | undefined, ports: StoredTeamOptions) {
    this.fence = fence;
    this.#savedRecord = savedRecord;
    this.stored = new StoredTeam(fence, ports);
    this.cache = new TeamCache(fence, this.stored, ports);

    // Each transfer to or from the bucket listens to this signal, and Node would warn of a leak beyond ten.
    setMaxListeners(0, fence.signal);
    fence.signal.addEventListener("abort", () => this.#abortChannels());
  }

  get hasEnded(): boolean {
    return this.fence.signal.aborted;
  }

  /** The team's *record* as the database has it: its customer, size and stores. A team that is being added has none. */
  get savedRecord(): TeamRecord | undefined {
    return this.#savedRecord;
  }

  /**
   * When a client last came. It is `-Infinity` if none has, so a team that was only taken for maintenance is soon
   * released.
   */
  get usedMs(): number {
    return this.#usedMs;
  }

  get isPinned(): boolean {
    return this.#pinCount > 0;
  }

  noteUse(nowMs: number): void {
    this.#usedMs = nowMs;
  }

  /** Keeps the team from being released as idle until the result is disposed of. */
  pin(): Disposable {
    this.#pinCount += 1;
    return {
      [Symbol.dispose]: () => {
        this.#pinCount -= 1;
      },
    };
  }

  /** Saves the record. The database refuses a new team if its customer would have more than `teamCountMax`. */
  async save(record: TeamRecord, teamCountMax: number): Promise<void> {
    // The record describes the logs, so it must never be ahead of them.
    await this.cache.flush();
    await saveRecord(this.fence, record, teamCountMax);
    this.#savedRecord = record;
  }

  /**
   * Ties a channel to this ownership, so that it is aborted at the end. Without `entrance`, the client is connected to
   * this process.
   */
  adopt(channel: Channel, entrance: ProcessAddress | undefined): void {
    if (this.hasEnded) {
      channel.abort();
      return;
    }
    // Nothing reports the end of a channel here, so each new one clears out those that have closed.
    this.#channels = this.#channels.filter((each) => !each.channel.closed);
    this.#channels.push({ channel, peer: toHex(channel.peer), entrance });
  }

  /**
   * Returns the process through which the team can reach this client: the one that forwards its newest open channel,
   * since the client may have reconnected. Undefined if that channel is direct, or if there is none.
   */
  entranceOf(peer: string): ProcessAddress | undefined {
    return this.#channels.findLast((each) => each.peer === peer && !each.channel.closed)?.entrance;
  }

  #abortChannels(): void {
    const channels = this.#channels;
    this.#channels = [];
    for (const { channel } of channels) channel.abort();
  }
}
