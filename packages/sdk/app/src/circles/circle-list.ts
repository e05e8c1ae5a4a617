/**
 * What the node says about all circles of a team: their people, and whether this device can read them. It takes one
 * stream for all, and one more for each circle that may lack a key.
 */
import type { CircleInfo } from "@lattice/handle";
import type { LatticeError } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";
import type { LiveSource, Snapshot } from "@lattice/store/live";
import { LiveReads } from "../reading/live-reads.ts";
import { storeClosed } from "../reading/store-closed.ts";
import type { TeamParts } from "../team-parts.ts";
import { addressOf, messageOf } from "./address.ts";
import type { CircleNode } from "./circle-node.ts";

export type InfoById = ReadonlyMap<string, CircleInfo>;

export class CircleList implements LiveSource<Snapshot<InfoById>> {
  readonly #parts: TeamParts;
  readonly #node: CircleNode;
  readonly #reads: LiveReads;
  readonly #list;
  /** A *doubtful* circle is one whose access depends on its rows. Each has a stream here, by its id. */
  readonly #doubts = new Map<string, { read: () => Snapshot<rowsV1.AccessEvent>; stop: () => void }>();

  constructor(parts: TeamParts, node: CircleNode) {
    this.#parts = parts;
    this.#node = node;
    this.#reads = new LiveReads(node.client, parts.closed);
    this.#list = this.#reads.streamed<InfoById>({
      key: "circles",
      empty: new Map(),
      async run(show, signal) {
        for await (const infos of node.stream(parts.store.watchCircles({ signal })))
          show(new Map(infos.map((info) => [info.id, info])));
        throw storeClosed();
      },
    });
    // This lasts as long as the team, because each write must know at once whether this device is inside.
    this.#list.subscribe(({ value }) => {
      this.#followDoubts(value);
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

  /** Undefined if the list alone shows whether this device can read the circle. */
  accessOf(id: string): Snapshot<rowsV1.AccessEvent> | undefined {
    return this.#doubts.get(id)?.read();
  }

  get doubtfulIds(): string[] {
    return [...this.#doubts.keys()];
  }

  /** Set while the node cannot serve circles at all. */
  get refusal(): LatticeError | undefined {
    const { error } = this.read();
    return error?.code === "unimplemented" ? error : undefined;
  }

  /** Resolves when the values include all that the node has now, or have an error. */
  async catchUp(): Promise<void> {
    const before = this.doubtfulIds;
    await this.#reads.settled();
    // The new list may have started further streams.
    if (this.doubtfulIds.some((id) => !before.includes(id))) await this.#reads.settled();
  }

  #followDoubts(infoById: InfoById): void {
    for (const [id, { stop }] of this.#doubts) {
      if (isDoubtful(infoById.get(id))) continue;
      stop();
      this.#doubts.delete(id);
    }
    for (const [id, info] of infoById) if (isDoubtful(info) && !this.#doubts.has(id)) this.#follow(info);
  }

  #follow(info: CircleInfo): void {
    const request = { circle: messageOf(addressOf(info)) };
    const live = this.#reads.streamed<rowsV1.AccessEvent>({
      key: info.id,
      empty: { state: "open", holders: [] },
      run: async (show, signal) => {
        for await (const event of this.#node.client.followAccess(request, { signal })) show(event);
        throw storeClosed();
      },
    });
    const stop = live.subscribe(() => this.#parts.listeners.notify());
    this.#doubts.set(info.id, { read: live.getSnapshot, stop });
  }
}

/** A missing key matters only if a row needs it, and a circle without people is lost only if it has rows. */
function isDoubtful(info: CircleInfo | undefined): boolean {
  if (info === undefined) return false;
  return info.isInside ? info.lacksKeys : !info.people.some(({ isPresent }) => isPresent);
}
