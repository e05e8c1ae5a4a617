/** All that a process has of one team while it owns it. It ends with its fence, and no channel of the team outlasts that. */
import { setMaxListeners } from "node:events";
import type { TeamRecord } from "@lattice/keeper";
import { toHex } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { StoredTeam, type StoredTeamOptions } from "../cache/stored-team.ts";
import { TeamCache } from "../cache/team-cache.ts";
import { LOCK_TEAM, type Fence } from "../engines/fence.ts";
import { recordRowOf, SAVE_RECORD } from "../engines/records.ts";
import type { Process } from "./lease.ts";

/** The process that has the connection of a client. */
export type Entrance = Pick<Process, "id" | "address">;

export class OwnedTeam {
  readonly fence: Fence;
  readonly stored: StoredTeam;
  readonly cache: TeamCache;
  #channels: { channel: Channel; peer: string; entrance: Entrance | undefined }[] = [];
  #saved: TeamRecord | undefined;
  #pinCount = 0;

  /** When a client last came. */
  usedMs: number = -Infinity;

  constructor(fence: Fence, saved: TeamRecord | undefined, ports: StoredTeamOptions) {
    this.fence = fence;
    this.#saved = saved;
    this.stored = new StoredTeam(fence, ports);
    this.cache = new TeamCache(fence, this.stored, ports);
    // Each transfer listens to it.
    setMaxListeners(0, fence.signal);
    fence.signal.addEventListener("abort", () => {
      for (const { channel } of this.#channels.splice(0)) channel.abort();
    });
  }

  get hasEnded(): boolean {
    return this.fence.signal.aborted;
  }

  /** The record in the database. A team that is being added has none. */
  get saved(): TeamRecord | undefined {
    return this.#saved;
  }

  get isPinned(): boolean {
    return this.#pinCount > 0;
  }

  /** It is not released for being idle until the result is disposed of. */
  pin(): Disposable {
    this.#pinCount += 1;
    return { [Symbol.dispose]: () => void (this.#pinCount -= 1) };
  }

  /** The record is never ahead of the logs. */
  async save(record: TeamRecord, teamCountMax: number): Promise<void> {
    await this.cache.flush();
    await this.fence.run([LOCK_TEAM, SAVE_RECORD], [recordRowOf(record, teamCountMax)]);
    this.#saved = record;
  }

  /** Without `entrance`, the client is connected to this process. */
  adopt(channel: Channel, entrance: Entrance | undefined): void {
    if (this.hasEnded) return channel.abort();
    this.#channels = this.#channels.filter((each) => !each.channel.closed);
    this.#channels.push({ channel, peer: toHex(channel.peer), entrance });
  }

  entranceOf(peer: string): Entrance | undefined {
    return this.#channels.findLast((each) => each.peer === peer && !each.channel.closed)?.entrance;
  }
}
