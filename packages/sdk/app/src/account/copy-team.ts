/**
 * Implements `team.copy`: the node creates a new team with the present data of an open one, and this device as its only
 * member. That lets a team go on after it has lost all its admins, for example.
 */
import type { Device, StoreHandle } from "@lattice/handle";
import { checkOptions } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { rowsService } from "../rows-service.ts";
import type { TeamParts } from "../team-parts.ts";
import type { CopyOptions } from "../team.ts";

/** Returns the open root store of the copy. `isForAccount` says whether the app has accounts. */
export async function copyTeam(
  parts: TeamParts,
  { device, isForAccount = false }: { readonly device: Device; readonly isForAccount?: boolean },
  options: CopyOptions,
): Promise<StoreHandle<RowsClient>> {
  checkOptions("copy", options, { name: "string" });
  // A token that is undefined by mistake must not lead to a team without a keeper.
  if ("token" in options && options.keeper === undefined) checkOptions("copy", options, { token: "string" });
  const { name, token, keeper, phrase, acceptIncomplete, signal } = options;

  // The copy must have the latest typing. Unlike `flush`, `save` throws if the edits of a rich text are refused.
  await Promise.all([parts.flush(), parts.texts.save()]);

  const request = { name, token, keeper, phrase, acceptIncomplete, withoutAccount: !isForAccount, signal };
  // Only the app knows which refs cascade. With them, the copy leaves out the rows that a deleted parent hides.
  const relations = parts.relations.length > 0 ? JSON.stringify(parts.relations) : undefined;
  const { id, warnings } = await parts.store.operations.copyTeam({ ...request, relations });

  // With the option `isForAccount`, even if it is false, a page remembers the team as its last one, as it does after
  // `create`.
  const opening = { type: rowsService, isForAccount };
  const copy = await device.open(id, opening);
  // An app reads the warnings of a copy where it reads those of a join or a creation.
  return Object.assign(copy, { joinProblems: warnings });
}
