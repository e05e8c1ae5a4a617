/**
 * What the node says about all circles of a team: their people, and whether this device can read them. It takes one
 * stream for all, and one more for each circle that may lack a key. A circle in use also gets one while the app watches its
 * access, because only its rows show that a value has come before the note of its key.
 */
import type { CircleInfo } from "@lattice/handle";
import type { rowsV1 } from "@lattice/rows/client";
import type { CircleAddress } from "@lattice/store/internal/circles";
import type { LiveSource, Snapshot } from "@lattice/store/live";
import { LiveReads } from "../reading/live-reads.ts";
import { storeClosed } from "../reading/store-closed.ts";
import type { TeamParts } from "../team-parts.ts";
import { addressOf, messageOf } from "./address.ts";

export type InfoById = ReadonlyMap<string, CircleInfo>;

export class CircleList implements LiveSource<Snapshot<InfoById>> {
  readonly #parts: TeamParts;
  readonly #reads: LiveReads;
  readonly #list;
  /** A *doubtful* circle is one whose access depends on its rows. Each has a stream here, by its id, as has a watched one in use. */
  readonly #streams = new Map<string, { read: () => Snapshot<rowsV1.AccessEvent>; stop: () => void }>();
  /** The circles whose tables the app has used, by id. */
  readonly #used = new Map<string, CircleAddress>();
  /** How many listeners the access of each circle has, by id. */
  readonly #watcherCounts = new Map<string, number>();

  constructor(parts: TeamParts) {
    this.#parts = parts;
    this.#reads = new LiveReads(parts.tablesStore.client, parts.closed);
    this.#list = this.#reads.streamed<InfoById>({
      key: "circles",
      empty: new Map(),
      async run(show, signal) {
        for await (const infos of parts.store.watchCircles({ signal }))
          show(new Map(infos.map((info) => [info.id, info])));
        throw storeClosed();
      },
    });
    // This lasts as long as the team, because each write must know at once whether this device is inside.
    this.#list.subscribe(({ value }) => {
      for (const id of new Set([...this.#streams.keys(), ...value.keys()])) this.#adjustStream(id);
      parts.listeners.notify();
    });
  }

  read(): Snapshot<InfoById> {
    return this.#list.getSnapshot();
  }

  /** The team's listeners also hear of new names, which the people of a circle show. */
  watch(onChange: () => void): () => void {
    return this.#parts.listeners.add(onChange);
  }

  watchAccess(id: string, onChange: () => void): () => void {
    const count = (step: number): void => {
      this.#watcherCounts.set(id, (this.#watcherCounts.get(id) ?? 0) + step);
      this.#adjustStream(id);
    };
    const stop = this.watch(onChange);
    count(1);
    return () => {
      stop();
      count(-1);
    };
  }

  noteUse(id: string, address: CircleAddress): void {
    this.#used.set(id, address);
    this.#adjustStream(id);
  }

  /** Undefined if only the list shows whether this device can read the circle. */
  accessOf(id: string): Snapshot<rowsV1.AccessEvent> | undefined {
    const report = this.#streams.get(id)?.read();
    return report?.isReady === true || isDoubtful(this.read().value.get(id)) ? report : undefined;
  }

  get doubtfulIds(): string[] {
    return [...this.#streams.keys()];
  }

  /** Resolves when the values include all that the node has now, or have an error. */
  async catchUp(): Promise<void> {
    const before = this.doubtfulIds;
    await this.#reads.settled();
    // The new list may have started further streams.
    if (this.doubtfulIds.some((id) => !before.includes(id))) await this.#reads.settled();
  }

  #adjustStream(id: string): void {
    const address = this.#addressToFollow(id);
    const stream = this.#streams.get(id);
    if (address === undefined) {
      this.#streams.delete(id);
      stream?.stop();
    } else if (stream === undefined) this.#follow(id, address);
  }

  /** Undefined if the circle needs no stream. */
  #addressToFollow(id: string): CircleAddress | undefined {
    const info = this.read().value.get(id);
    if (info !== undefined && isDoubtful(info)) return addressOf(info);
    return (this.#watcherCounts.get(id) ?? 0) > 0 ? this.#used.get(id) : undefined;
  }

  #follow(id: string, address: CircleAddress): void {
    const request = { circle: messageOf(address) };
    const live = this.#reads.streamed<rowsV1.AccessEvent>({
      key: id,
      empty: { state: "open", holders: [] },
      run: async (show, signal) => {
        for await (const event of this.#parts.tablesStore.client.followAccess(request, { signal }))
          show(event);
        throw storeClosed();
      },
    });
    const stop = live.subscribe(() => this.#parts.listeners.notify());
    this.#streams.set(id, { read: live.getSnapshot, stop });
  }
}

/** A missing key matters only if a row needs it, and a circle without people is lost only if it has rows. */
function isDoubtful(info: CircleInfo | undefined): boolean {
  if (info === undefined) return false;
  return info.isInside ? info.lacksKeys : !info.people.some(({ isPresent }) => isPresent);
}
