/** Copies an open team, and opens the root of the copy. */
import type { Device, StoreHandle } from "@lattice/handle";
import { checkOptions } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { rowsService } from "../rows-service.ts";
import type { TeamParts } from "../team-parts.ts";
import type { CopyOptions } from "../team.ts";

export async function copyTeam(
  parts: TeamParts,
  { device, isForAccount = false }: { readonly device: Device; readonly isForAccount?: boolean },
  options: CopyOptions,
): Promise<StoreHandle<RowsClient>> {
  checkOptions("copy", options, { name: "string" });
  // A token that is undefined by mistake must not lead to a team without a keeper.
  if ("token" in options && options.keeper === undefined) checkOptions("copy", options, { token: "string" });
  const { name, token, keeper, phrase, acceptIncomplete, signal } = options;
  await Promise.all([parts.flush(), parts.texts.save()]);
  const request = { name, token, keeper, phrase, acceptIncomplete, withoutAccount: !isForAccount, signal };
  const relations = parts.relations.length > 0 ? JSON.stringify(parts.relations) : undefined;
  const { id, warnings } = await parts.store.operations.copyTeam({ ...request, relations });
  // With this option, a page remembers the team as its last one, as it does after `create`.
  const opening = { type: rowsService, isForAccount };
  return Object.assign(await device.open(id, opening), { joinProblems: warnings });
}
