/** The ways to a store: `create` or `join` the first time, `open` from then on. */
import {
  checkJoin,
  checkText,
  creationOf,
  keeping,
  type JoinProgress,
  type KeeperOptions,
  type StoreInfo,
} from "@lattice/handle";
import type { KvStoreClient } from "@lattice/kvstore";
import { checkOptions } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { checkedType } from "./check-arguments.ts";
import { createIn, findIn, joinIn } from "./find-or-join.ts";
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

export interface CreateOptions<Client> extends OpenOptions<Client>, KeeperOptions {
  /** The name of the team, which is that of its root store. */
  readonly name: string;
  /** The name of the child for the data. It has the type of the root. Default: `data`. */
  readonly child?: string | undefined;
  /** How long the child keeps its writes: milliseconds, or a text such as `12h`. Default: `30d`. */
  readonly window?: string | number | undefined;
  /** A recovery phrase from `newPhrase`. Without it or a second device, the team is lost if the browser deletes its data. */
  readonly phrase?: string | undefined;
}

/**
 * Creates a team: an encrypted root, which it returns, a child with a window, and a keeper that holds both. If the keeper refuses
 * or is unreachable, it creates nothing. If this page owns a team of that name already, it opens that one.
 */
export async function create<Client = KvStoreClient>(
  options: CreateOptions<Client>,
): Promise<StoreOf<Client>> {
  checkOptions("create", options, { name: "string" });
  const type = checkedType(options.type);
  const creation = creationOf({ ...options, type });
  const share = shareOf("create", options);
  return await keeping(share, async () => storeOf(share, await createIn(share, creation), type));
}

/**
 * Makes this page a member of a store, and resolves when it has a copy. `invite` is an invite, a link to a page with
 * an invite after its `#`, or the result of `peer link`. If the page is a member already, this opens its copy, also
 * offline and after the invite has expired. If another invite has admitted it, the store has `isInviteUnused`.
 *
 * @example
 * ```ts
 * import { join } from "@lattice/browser";
 *
 * const notes = await join("lattice1…");
 * await notes.put("city", "Bern");
 * ```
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
 *
 * @example
 * ```ts
 * import { open } from "@lattice/browser";
 *
 * const notes = await open("notes");
 * console.log(await notes.get("city"));
 * ```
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
