/**
 * Puts a refusal to delete an account into words, with what the user can do about it. A deletion is refused if it would
 * lose data that only this device has, or leave the person in a team or in another account.
 */
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { risksText } from "../../../copies/custody/risk.ts";
import { FOLLOW_PHRASE } from "../../members/newer-phrase.ts";
import { MOVE_UNFINISHED } from "../move/move-findings.ts";
import type { DeletionRefusal } from "./deletion-rules.ts";
import { UNSENT_ROWS } from "./unsent-data.ts";

const FORCE = advice("force", "force it");

export function deletionError(refusal: DeletionRefusal): LatticeError {
  return new LatticeError("failed-precondition", reasonFor(refusal));
}

function reasonFor(refusal: DeletionRefusal): Reason {
  switch (refusal.kind) {
    case "moving":
      return MOVE_UNFINISHED;
    case "unsent-rows":
      return UNSENT_ROWS;
    // The device took itself for removed, so the user expected to clean up only this device. A sync has refuted that.
    case "not-removed":
      return reason`this device is in the account after all, and nothing was deleted: to end the account on all your devices, ${advice("delete-account", "delete it")} again`;
    case "stranded": {
      const text = reason`${risksText(refusal.risks)} may exist only on this device, which is no longer a member there: ${advice("export", "save what you need")}, or ${FORCE}`;
      return coded("only-here", {}, text);
    }
    case "newer-phrase": {
      const { team, device } = refusal;
      const text = reason`${device} has given you a newer phrase, whose account would remain: if you have it, first ${FOLLOW_PHRASE}; otherwise ${FORCE}`;
      return coded("newer-phrase", { team, device }, text);
    }
    case "team-not-moved": {
      const { team } = refusal;
      const text = reason`only your earlier account lists "${team}", so you would stay in it: leave it on a device that has it, or ${FORCE}`;
      return coded("team-not-moved", { team }, text);
    }
  }
}
