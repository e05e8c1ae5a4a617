/** Lets something go wrong at one exact step inside a node. Each mishap ends with its test. */
import { onTestFinished, vi } from "vitest";
import { CopyGuard } from "../../../packages/node/src/features/copies/custody/copy-guard.ts";
import { TeamJoiner } from "../../../packages/node/src/features/membership/account/teams/team-joiner.ts";

/** Runs `mishap` once, just before a node that leaves the root of this name asks members to confirm their copies. */
export function beforeHandOver(name: string, mishap: () => Promise<void>): void {
  // oxlint-disable-next-line typescript/unbound-method -- It is applied to its object below.
  const { release } = CopyGuard.prototype;
  const spy = vi.spyOn(CopyGuard.prototype, "release");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: CopyGuard, top, options) {
    if (top.row.leaving !== undefined && top.store?.system.name() === name) {
      spy.mockRestore();
      await mishap();
    }
    return await release.call(this, top, options);
  });
}

/** Fails the next attempt of any node to enter the teams of its account. */
export function failToEnterTeams(error: Error): void {
  const spy = vi.spyOn(TeamJoiner.prototype, "enterAll").mockRejectedValueOnce(error);
  onTestFinished(() => spy.mockRestore());
}
