/** The ways to a store: `create` or `join` the first time, `open` from then on. */
import { keeping, type JoinProgress, type KeeperOptions, type StoreInfo } from "@lattice/handle";
import type { KvStoreClient } from "@lattice/kvstore";
import { checkArguments, checkOptions } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { typeOrKvstore } from "./type-or-kvstore.ts";
import { createIn, findIn, joinIn } from "./find-or-join.ts";
import { storeOf, type StoreOf } from "./page-store.ts";
import { borrowing, shareOf, SITE_RULES, type SiteOptions } from "./site-options.ts";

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
  /** The name of the child with the window. With `team-data`, or `app-tables` for tables, the team's own calls use it. Default: `data`. */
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
  checkOptions<CreateOptions<unknown>>("create", options, {
    ...SITE_RULES,
    type: "any?",
    name: "string",
    child: "string?",
    window: "any?",
    phrase: "string?",
    token: "string?",
    keeper: "string?",
  });
  const type = typeOrKvstore(options.type);
  const creation = { ...options, type, isTeam: true };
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
  checkArguments<[string, JoinOptions<unknown>]>(
    "join",
    [invite, options],
    [
      "the invite: string",
      { ...SITE_RULES, type: "any?", name: "string?", phrase: "string?", onProgress: "function?" },
    ],
  );
  const type = typeOrKvstore(options.type);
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
  checkArguments<[unknown, OpenOptions<unknown>]>(
    "open",
    [store, options],
    ["the name or id of the store: string?", { ...SITE_RULES, type: "any?" }],
  );
  const share = shareOf("open", options);
  const type = typeOrKvstore(options.type);
  return await keeping(share, async () =>
    storeOf(share, await findIn(share, store, { ...options, type }), type),
  );
}

/** Draws twelve words for the option `phrase`. Nothing keeps them, so have the user write them down and type some back. */
export async function newPhrase(options: SiteOptions = {}): Promise<string> {
  checkOptions("newPhrase", options, SITE_RULES);
  return await borrowing("newPhrase", options, ({ calls }) =>
    calls.request("newPhrase", undefined, { signal: options.signal }),
  );
}

/** The teams and other stores of this page, parents before their children. */
export async function listStores(options: SiteOptions = {}): Promise<StoreInfo[]> {
  checkOptions("listStores", options, SITE_RULES);
  const all = await borrowing("listStores", options, ({ calls }) =>
    calls.request("list", undefined, { signal: options.signal }),
  );
  return all.filter(({ isInner }) => !isInner);
}
