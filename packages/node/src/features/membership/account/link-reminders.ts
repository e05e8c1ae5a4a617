/**
 * Reminds a user to keep a link to each store that is not in an account.
 *
 * A recovery phrase alone does not say which store to recover, or where its keepers are. A person's account lists that
 * for its teams. For any other store the user must keep a *link*, a token that names the store and its keepers. They
 * must make a new one when the store has replaced all keepers that the link names. The list of what needs attention
 * shows the reminder, and so do the calls about keepers.
 */
import type { Store } from "@lattice/kernel";
import { advice, reason, toHex, type Reason } from "@lattice/model";
import { keeperKey, type Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Account } from "./account.ts";

interface LinkRemindersOptions {
  readonly inventory: Inventory;
  readonly membership: Membership;
  readonly account: Account;
}

const OR_SAVE = reason`or ${advice("save-account", "save the account")}, after which the phrase is enough`;

export class LinkReminders {
  readonly #options: LinkRemindersOptions;

  constructor(options: LinkRemindersOptions) {
    this.#options = options;
  }

  /** To be called when a user gets a link. It saves which keepers that link leads to, unless that is saved already. */
  async noteLink(root: Store): Promise<void> {
    const keepers = this.#keepersOf(root).join();
    if (this.#keepersInLastLink(root) !== keepers)
      await this.#options.inventory.putSetting(settingOf(root), keepers);
  }

  /** Returns the reminder for a root, if one is due. `isOutdated`: the user's link leads only to former keepers. */
  of(root: Store): { readonly isOutdated: boolean; readonly text: Reason } | undefined {
    const { account } = this.#options;
    const keepers = this.#keepersOf(root);
    const linked = this.#keepersInLastLink(root);
    const hasPhrase = root.system.recoveryKeyOf(root.author) !== undefined;
    // Without a phrase, there is no recovery. Without a keeper, a recovery needs a member that is online, and that
    // member can make a link then.
    if (keepers.length === 0 || !hasPhrase) return undefined;
    // The phrase itself determines which store the account is, and the account has the links to its teams.
    if (account.isRoot(root) || account.teams().includes(root)) return undefined;
    // One present keeper in the link is enough. Keys have a fixed length, so searching the text finds only whole ones.
    if (keepers.some((keeper) => linked?.includes(keeper))) return undefined;

    const text =
      linked === undefined
        ? reason`a recovery needs a link besides the phrase: ${advice("make-link", "make a link")} and keep it, ${OR_SAVE}`
        : reason`the last link from this node leads to none of the present keepers: ${advice("make-link", "make a link")} again, ${OR_SAVE}`;
    return { isOutdated: linked !== undefined, text };
  }

  /** The keys of the present keepers, in hex. */
  #keepersOf(root: Store): string[] {
    return this.#options.membership.keepersOf(root).map((key) => toHex(key));
  }

  /** The keys of those keepers in hex, separated by commas. Undefined if this node has never given its user a link. */
  #keepersInLastLink(root: Store): string | undefined {
    return this.#options.inventory.setting(settingOf(root));
  }
}

/** Settings that start with `keeperKey` are deleted together with the store. */
function settingOf({ id }: Store): string {
  return `${keeperKey(id)}link`;
}
