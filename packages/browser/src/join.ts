/** The ways to a store: `join` the first time, `open` from then on. */
import { checkJoin, checkText, keeping, type JoinProgress, type StoreInfo } from "@lattice/handle";
import type { KvStoreClient } from "@lattice/kvstore";
import type { StoreType } from "@lattice/store";
import { checkedType } from "./check-arguments.ts";
import { findIn, joinIn } from "./find-or-join.ts";
import { storeOf, type StoreOf } from "./page-store.ts";
import { borrowing, shareOf, type SiteOptions } from "./site-options.ts";

export interface OpenOptions<Client> extends SiteOptions {
  /** Default: `kvstore`. */
  readonly type?: StoreType<Client> | undefined;
}

export interface JoinOptions<Client> extends OpenOptions<Client> {
  /** The name of this page in the list of members. */
  readonly name?: string | undefined;
  /**
   * A recovery phrase. With an invite, it is one from `newPhrase`, for this store and for those that the page joins later. With the
   * result of `link`, it makes this page a device of the person who has the phrase.
   */
  readonly phrase?: string | undefined;
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
}

/**
 * Makes this page a member of a store, and resolves when it has a copy. `invite` is an invite, a link to a page with
 * an invite after its `#`, or the result of `peer link`. If the page is a member already, this opens its copy, also
 * offline and after the invite has expired. If another invite has admitted it, the store has `isInviteUnused`.
 */
export async function join<Client = KvStoreClient>(
  invite: string,
  options: JoinOptions<Client> = {},
): Promise<StoreOf<Client>> {
  checkJoin(invite, options);
  const type = checkedType(options.type);
  const share = shareOf("join", options);
  return await keeping(share, async () =>
    storeOf(share, await joinIn(share, invite, { ...options, type }), type),
  );
}

/**
 * Opens a store that this page has joined, also offline. `store` is its name, its id or the start of its id. Default:
 * the only one. Throws `not-found` if there is none.
 */
export async function open<Client = KvStoreClient>(
  store?: string,
  options: OpenOptions<Client> = {},
): Promise<StoreOf<Client>> {
  if (store !== undefined) checkText("the name or id of the store", store);
  const share = shareOf("open", options);
  const type = checkedType(options.type);
  return await keeping(share, async () =>
    storeOf(share, await findIn(share, store, { ...options, type }), type),
  );
}

/** Draws twelve words for the option `phrase`. Nothing keeps them, so have the user write them down and type some back. */
export function newPhrase(options: SiteOptions = {}): Promise<string> {
  return borrowing("newPhrase", options, ({ calls }) =>
    calls.request("newPhrase", undefined, { signal: options.signal }),
  );
}

/** All stores of this page, parents before their children. */
export function listStores(options: SiteOptions = {}): Promise<StoreInfo[]> {
  return borrowing("listStores", options, ({ calls }) =>
    calls.request("list", undefined, { signal: options.signal }),
  );
}
