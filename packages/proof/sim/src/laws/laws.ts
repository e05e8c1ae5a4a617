/**
 * The four laws for every answer about people and accounts. The worlds `table` and `year` both apply them.
 *
 *  1. A refusal changes nothing. A call that breaks off half way says what it has done, and can be repeated.
 *  2. A success is real: after a sync, other people see it. "Saved" and "confirmed" survive the loss of all the
 *     person's devices.
 *  3. The stated cause is true, and its advice works.
 *  4. A user who passes no option and ignores every warning loses nothing.
 *
 * The checks here only look at nodes and disks, so they change nothing in a run. The rest of laws 2 and 3 needs people
 * who act: `pursue` follows advice, and year/checks.ts reads what other people see. Law 4 needs people
 * who are heedless, and is in losses.ts.
 */
import type { Problem } from "@lattice/app";
import type { Store } from "@lattice/kernel";
import { hlcToMs, idText, idTimestamp } from "@lattice/model";
import type { Device } from "../year/model.ts";
import type { Town } from "../year/town.ts";
import { falseCauseOf, type Call } from "./false-causes.ts";
import { changesSince, footprintOf } from "./footprint.ts";

/** An app's status follows a write of the node after a moment. */
const STATUS_DELAY_MS = 2_000;

/** Call this before a call of the product. If that is refused, the returned function checks laws 1 and 3. */
export function watchCall(call: Call): (refusal: Problem) => void {
  const { town, device, operation } = call;
  const node = device.host.machine.node!;
  const before = footprintOf(node);
  return (problem) => {
    const note = (law: 1 | 3, cause: string): void =>
      town.noteBreach({ law, operation, cause, text: problem.text, device, problem });
    const [change] = changesSince(before, node);
    if (change !== undefined && !saysWhatItHasDone(problem)) note(1, `${problem.code}, but ${change}`);
    const falseCause = falseCauseOf(problem, call);
    if (falseCause !== undefined) note(3, falseCause);
  };
}

/** The removal of a device and a move go through several teams, so they can break off half way. */
function saysWhatItHasDone({ code, text }: Problem): boolean {
  return code === "move-unfinished" || /some teams still have the device|is out of the account/.test(text);
}

/** Law 2, for a device that has just shown its account as saved: a keeper's disk has its writes in all its teams. */
export function checkSaved(town: Town, device: Device): void {
  const { machine } = device.host;
  const node = machine.node!;
  const isOnKeeper = (store: Store): boolean =>
    store.history.local
      .tips(machine.key)
      .filter(({ id }) => hlcToMs(idTimestamp(id)) < node.nowMs - STATUS_DELAY_MS)
      .every(({ id, seq }) =>
        town.keepers.some((keeper) => keeper.hasWrite({ store, id, seq, author: { machine } })),
      );
  const teamIds = new Set(town.clubsOf(device.human).map(({ id }) => id));
  const stores = machine
    .stores()
    .filter((store) => store.isOpen && teamIds.has(idText(node.rootOf(store).id)));
  if (stores.every(isOnKeeper)) return;
  const cause = "saved, but no keeper has its writes";
  town.noteBreach({ law: 2, operation: "status", cause, text: `${device.name} shows as saved`, device });
}
