/**
 * The root stores that an import is about to add to the node. A phrase can be checked only against an imported root. So
 * the import removes those again that have not admitted the node, and a refusal leaves no locked store behind.
 */
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";
import { isStrangerTo } from "../../session/is-stranger.ts";
import { storeKey } from "../../session/store-key.ts";
import { idOf, type Verified } from "./verified-files.ts";

export class NewRoots {
  readonly #context: Context;
  readonly ids: ReadonlySet<string>;

  private constructor(context: Context, ids: ReadonlySet<string>) {
    this.#context = context;
    this.ids = ids;
  }

  /** Must be called before the import, because a store that the node has already is never removed. */
  static async of(context: Context, files: readonly Verified[]): Promise<NewRoots> {
    const inFiles = new Set(files.map(({ header }) => idOf(header.stores[0]!)));
    const present = new Set((await listRoots(context)).map(storeKey));
    return new NewRoots(context, inFiles.difference(present));
  }

  /** Removes the chosen ones that have not admitted this node, and returns their ids. */
  async removeUnentered(isChosen: (root: daemon.Store) => boolean = () => true): Promise<string[]> {
    const context = this.#context;
    const { store: stores } = await context.client();
    const removed: string[] = [];
    for (const root of await listRoots(context)) {
      const store = storeKey(root);
      if (!this.ids.has(store) || !isChosen(root) || !(await isStrangerTo(context, root))) continue;
      try {
        // The file still has all that the copy has, so no member needs to confirm that.
        await stores.delete({ store, force: true }, { signal: context.signal });
        removed.push(store);
      } catch {
        // This error must not hide why the import has failed.
        context.output.note(`the root store ${store} stays on this node; you can repeat the command`);
      }
    }
    return removed;
  }

  /** Removes them all if `work` fails. */
  async undoIfFails<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      await this.removeUnentered();
      throw error;
    }
  }
}

export async function listRoots({ client, signal }: Context): Promise<daemon.Store[]> {
  const { stores } = await (await client()).store.list({ rootsOnly: true, inner: true }, { signal });
  return stores;
}
