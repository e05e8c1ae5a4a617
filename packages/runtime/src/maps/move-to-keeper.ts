/** Gives a map or another plain store in a folder a keeper, in one call. Service. */
import { problemIn, type Problem } from "@lattice/handle";
import { checkArguments } from "@lattice/model";
import { openRuntime } from "../open-runtime.ts";
import { NODE_RULES, type RuntimeOptions } from "../runtime-options.ts";
import { keeperChoiceOf, type KeeperNames } from "./keeper-names.ts";
import { moveStore } from "./moves.ts";

/** Accepts the options of `openRuntime`, such as `types` for a store type of your own. */
export interface MoveOptions extends KeeperNames, Omit<RuntimeOptions, "dataDirectory"> {
  /** The name or id of a root store. Default: the only one. */
  readonly store?: string | undefined;
  /** Moves even if a member is offline. Its writes that have not arrived are left behind. */
  readonly acceptOffline?: boolean | undefined;
  /** Moves even if the copy differs from the original: files are missing, or the state depends on who has written. */
  readonly acceptIncomplete?: boolean | undefined;
}

export interface Moved {
  /** The id of the encrypted store. */
  readonly id: string;
  /** Who needs a new invite, what the new store lacks, and whether the keeper lacks some of it. */
  readonly problems: readonly Problem[];
}

/**
 * Replaces a plain store and its children with an encrypted copy of their present state, which a keeper holds. The
 * original is archived, and its other members need new invites. If the keeper refuses or is unreachable, the
 * original stays in use. Waits while the keeper takes the copy.
 *
 * Can be repeated. Needs the folder for itself, and throws as `openRuntime` does.
 */
export async function moveToKeeper(folder: string, options: MoveOptions): Promise<Moved> {
  checkArguments(
    "moveToKeeper",
    [folder, options],
    [
      "the path of the folder: string",
      {
        keeper: "string?",
        token: "string?",
        store: "string?",
        acceptOffline: "boolean?",
        acceptIncomplete: "boolean?",
        ...NODE_RULES,
      },
    ],
  );
  if (options?.token === undefined) checkArguments("moveToKeeper", [options?.keeper], ["keeper: string"]);
  const {
    keeper: address,
    token,
    store,
    acceptOffline = false,
    acceptIncomplete = false,
    ...others
  } = options;
  const keeper = keeperChoiceOf({ keeper: address, token })!;
  // Other programs must not write to the original meanwhile.
  const runtime = await openRuntime({ ...others, dataDirectory: folder, serve: false });
  try {
    const { node } = runtime;
    await node.whenStarted();
    const { id, warnings } = await moveStore(node, {
      folder,
      store,
      keeper,
      acceptOffline,
      acceptIncomplete,
    });
    return { id, problems: warnings.map((said) => problemIn(said)) };
  } finally {
    await runtime.close();
  }
}
