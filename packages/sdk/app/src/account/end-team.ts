/** Leaves or destroys an open team. */
import type { Calls, Device, Problem } from "@lattice/handle";
import { checkOptions } from "@lattice/model";
import type { PreviewPlace } from "../preview/saved-preview.ts";
import type { TeamParts } from "../team-parts.ts";
import { withCalls } from "./device-calls.ts";

interface OpenTeam {
  readonly device: Device;
  readonly parts: TeamParts;
  readonly previews: PreviewPlace | undefined;
}

export function leave(
  team: OpenTeam,
  options: {
    phrase?: string | undefined;
    withoutPhrase?: boolean | undefined;
    force?: boolean;
    signal?: AbortSignal | undefined;
  } = {},
): Promise<Problem[]> {
  checkOptions("leave", options, { phrase: "string?", withoutPhrase: "boolean?", force: "boolean?" });
  const { phrase, withoutPhrase, force = false, signal } = options;
  return end(team, (calls, store) =>
    calls.request("leaveTeam", { store, phrase, withoutPhrase, force }, { signal, isWrite: true }),
  );
}

export function destroy(team: OpenTeam): Promise<Problem[]> {
  return end(team, (calls, store) => calls.request("destroyTeam", store, { isWrite: true }));
}

async function end(
  { device, parts, previews }: OpenTeam,
  call: (calls: Calls, store: string) => Promise<Problem[]>,
): Promise<Problem[]> {
  await Promise.all([parts.flush(), parts.texts.save()]);
  const problems = await withCalls(device, (calls) => call(calls, parts.store.id));
  await parts.close();
  previews?.write();
  return problems;
}
