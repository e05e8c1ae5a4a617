/**
 * Implements `team.leave` and `team.destroy`, which both end a team on this device.
 *
 * They are calls of the device and not of the store's handle, because they also concern the person's account, which
 * lists their teams. Both first write the team's last edits. If the node refuses, the team stays open.
 *
 * Both requests have `isWrite`. In a browser, another tab can take over the node, and then runs the open requests
 * again. With that option, it refuses one that has begun already, so that none runs twice.
 */
import type { Calls, Device, Problem } from "@lattice/handle";
import type { PreviewPlace } from "../preview/saved-preview.ts";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";
import { withCalls } from "./device-calls.ts";
import { whileEnding } from "./team-ending.ts";

interface OpenTeam {
  readonly device: Device;
  readonly parts: TeamParts;
  /** Where a page saves the team's last rows, to show them after a reload. */
  readonly previews: PreviewPlace | undefined;
}

/** Takes all devices of this person out of the team. Resolves with warnings. */
export function leave(team: OpenTeam, options: Parameters<Team["leave"]>[0] = {}): Promise<Problem[]> {
  const { phrase, withoutPhrase, force = false, signal } = options;
  return endTeam(team, (calls, store) =>
    calls.request("leaveTeam", { store, phrase, withoutPhrase, force }, { signal, isWrite: true }),
  );
}

/** Ends the team for all its members. Resolves with warnings. */
export function destroy(team: OpenTeam): Promise<Problem[]> {
  return endTeam(team, (calls, store) => calls.request("destroyTeam", store, { isWrite: true }));
}

async function endTeam(
  { device, parts, previews }: OpenTeam,
  askNode: (calls: Calls, storeId: string) => Promise<Problem[]>,
): Promise<Problem[]> {
  // `flush` writes all edits, but never throws. `texts.save` throws if the edits of a rich text are refused, because
  // closing the team would lose them. The option `force` of `leave` is only for the node, and does not skip this.
  await Promise.all([parts.flush(), parts.texts.save()]);
  const problems = await whileEnding([parts], () =>
    withCalls(device, (calls) => askNode(calls, parts.store.id)),
  );

  await parts.close();
  // Without an argument, this removes the saved rows, so that a reload does not show the team again. It comes after the
  // close, because an open team saves them again after each change.
  previews?.write();
  return problems;
}
