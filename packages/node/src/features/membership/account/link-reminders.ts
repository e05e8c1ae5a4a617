/** Tells a user without an account that a recovery needs a link too, and when the saved one is out of date. */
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

  /** To be called when a user gets a link. */
  async noteLink(root: Store): Promise<void> {
    const keepers = this.#keepersOf(root).join();
    if (this.#saved(root) !== keepers) await this.#options.inventory.putSetting(settingOf(root), keepers);
  }

  /** Undefined if all is well. Without a keeper, any member that can let the user in can make a link too. */
  of(root: Store): { readonly isOutdated: boolean; readonly text: Reason } | undefined {
    const { account } = this.#options;
    const keepers = this.#keepersOf(root);
    const saved = this.#saved(root);
    if (keepers.length === 0 || root.system.recoveryKeyOf(root.author) === undefined) return undefined;
    if (account.isRoot(root) || account.teams().includes(root)) return undefined;
    if (keepers.some((keeper) => saved?.includes(keeper))) return undefined;
    const text =
      saved === undefined
        ? reason`a recovery needs a link besides the phrase: ${advice("make-link", "make a link")} and keep it, ${OR_SAVE}`
        : reason`the last link from this node leads to none of the present keepers: ${advice("make-link", "make a link")} again, ${OR_SAVE}`;
    return { isOutdated: saved !== undefined, text };
  }

  #keepersOf(root: Store): string[] {
    return this.#options.membership.keepersOf(root).map((key) => toHex(key));
  }

  #saved(root: Store): string | undefined {
    return this.#options.inventory.setting(settingOf(root));
  }
}

function settingOf({ id }: Store): string {
  return `${keeperKey(id)}link`;
}
