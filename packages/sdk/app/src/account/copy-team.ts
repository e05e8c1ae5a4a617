/**
 * Implements `team.copy`: the node creates a new team with the present data of an open one, and this device as its only
 * member. That lets a team go on after it has lost all its admins, for example.
 */
import type { Device, StoreHandle } from "@lattice/handle";
import { checkArguments } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { rememberTeam } from "../devices/last-team.ts";
import { rowsService } from "../rows-service.ts";
import type { TeamParts } from "../team-parts.ts";
import type { CopyOptions } from "../team.ts";

/** Returns the open root store of the copy. `isForAccount` says whether the app has accounts. */
export async function copyTeam(
  parts: TeamParts,
  { device, isForAccount = false }: { readonly device: Device; readonly isForAccount?: boolean },
  options: CopyOptions,
): Promise<StoreHandle<RowsClient>> {
  // `token: undefined` is refused, because such a mistake would silently give a copy without a keeper. If the option
  // `keeper` has an address, the copy gets that keeper in any case, so the check is not needed.
  if ("token" in options && options.keeper === undefined)
    checkArguments("team.copy", [options.token], ["token: string"]);
  const { name, token, keeper, phrase, acceptIncomplete, signal } = options;

  // The copy must have the latest typing. `flush` writes all edits, but never throws. `texts.save` throws if the edits
  // of a rich text are refused: the user still sees those, and the copy would lack them.
  await Promise.all([parts.flush(), parts.texts.save()]);

  // With `withoutAccount`, only this device gets the copy, and no account lists it.
  const request = { name, token, keeper, phrase, acceptIncomplete, withoutAccount: !isForAccount, signal };
  // A *relation* is a ref that cascades: deleting its parent hides a row. The team may have stored none, if
  // no admin has opened this version of the app. The copy, which has no deleted parents, would then show the hidden rows.
  const relations = JSON.stringify(parts.tables.relations);
  const { id, warnings } = await parts.store.operations.copyTeam({ ...request, relations });

  // The team exists by now, and `signal` no longer cancels the call.
  const copy = await device.open(id, { type: rowsService });
  // A reload opens the copy, as it does after `create`.
  rememberTeam(device, copy);
  // An app reads the warnings of a copy where it reads those of a join or a creation.
  return Object.assign(copy, { joinProblems: warnings });
}
