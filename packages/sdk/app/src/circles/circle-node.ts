/**
 * The way from circles to the node, which explains the errors of a node that is too old for them. In a browser, the node
 * may run in a tab of release 0.5, which calls an open name invalid and lacks the other calls. Live values retry, so
 * they recover when a newer tab takes over.
 */
import { coded, LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { rowsService } from "../rows-service.ts";
import type { TeamStores } from "../team-parts.ts";

type Method = (...args: unknown[]) => never;

export class CircleNode {
  /** The client of the team's tables, with explained errors. */
  readonly client: Methods<RowsClient>;
  readonly #stores: TeamStores;

  constructor(stores: TeamStores) {
    this.#stores = stores;
    const client = stores.tablesStore.client as unknown as Record<string, Method>;
    const methods = rowsService.service.methods.map(({ localName, serverStreaming }) => {
      const explained = (...args: unknown[]): unknown =>
        serverStreaming ? this.stream(client[localName]!(...args)) : this.call(client[localName]!(...args));
      return [localName, explained];
    });
    this.client = Object.fromEntries(methods) as Methods<RowsClient>;
  }

  async call<Reply>(reply: Promise<Reply>): Promise<Reply> {
    try {
      return await reply;
    } catch (error) {
      throw await this.#explained(error);
    }
  }

  async *stream<Item>(items: AsyncIterable<Item>): AsyncIterable<Item> {
    try {
      yield* items;
    } catch (error) {
      throw await this.#explained(error);
    }
  }

  async #explained(cause: unknown): Promise<unknown> {
    const { code } = LatticeError.from(cause);
    const isOld = code === "unimplemented" || (code === "invalid-argument" && (await this.#lacksCircles()));
    if (!isOld) return cause;
    const text =
      "circles need a newer version of this app than the tab or program that runs the node: reload or close that one";
    return new LatticeError("unimplemented", coded("update-needed", {}, text), { cause });
  }

  #lacksCircles(): Promise<boolean> {
    return this.#stores.store.operations.listCircles({}).then(
      () => false,
      (error: unknown) => LatticeError.from(error).code === "unimplemented",
    );
  }
}
