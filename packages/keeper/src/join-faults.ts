/** Tells a newcomer when the fault is the keeper's, and not that of the invite or the phrase. */
import { LatticeError } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { FaultRefusal, lossText, REFUSAL_TEXTS, type JoinGrant } from "@lattice/sync";
import type { KeeperDisk } from "./keeper-disk.ts";
import { RESTORE_NOTICE_MS } from "./limits.ts";

/** Why the keeper may lack writes of a team that it has confirmed. */
export function lossOf(
  { restored }: KeeperDisk,
  nowMs: number,
  isDamaged: boolean,
): sync.KeeperFault | undefined {
  if (isDamaged) return { isDamaged };
  const isRecent = restored !== undefined && nowMs - restored.atMs < RESTORE_NOTICE_MS;
  return isRecent ? { restoredFromMs: Math.floor(restored.fromMs) } : undefined;
}

/** See `Keeping`. A restore has taken nothing from somebody who is only now invited. */
export async function explainJoin(
  request: sync.JoinRequest,
  answer: Promise<JoinGrant>,
  { loss, hasLostLogs }: { loss: sync.KeeperFault | undefined; hasLostLogs: boolean },
): Promise<JoinGrant> {
  // The member that has sent the lost logs again may have been behind, like a backup.
  const fault = loss ?? (hasLostLogs ? { isDamaged: true } : undefined);
  const isDamaged = loss?.isDamaged === true;
  try {
    return { ...(await answer), fault: isDamaged || request.recoveryTag ? fault : undefined };
  } catch (error) {
    const { refusal } = LatticeError.from(error).details;
    const isUnknown = refusal === "unknown" || (refusal === "guesses" && isDamaged);
    throw loss && isUnknown ? unknownPass(request, loss) : (diskRefusal(error) ?? error);
  }
}

export function unknownPass(
  { recoveryTag }: sync.JoinRequest,
  loss: sync.KeeperFault | undefined,
): LatticeError {
  if (loss === undefined)
    return new LatticeError("invite-invalid", REFUSAL_TEXTS.unknownStore, {
      details: { refusal: "unknownStore" },
    });
  const start = `the keeper ${lossText(loss)}`;
  if (loss.isDamaged === true) {
    const text = `${start}, so it cannot check this ${recoveryTag ? "phrase" : "invite"}: try again when a device with a copy has been online, or tell the keeper's operator`;
    return new FaultRefusal("unavailable", text, loss);
  }
  return recoveryTag
    ? new FaultRefusal(
        "not-found",
        `${start}, and does not know this phrase: if the phrase or the team is newer, try again when a device with a copy has been online; if not, it is another phrase or keeper`,
        loss,
      )
    : new FaultRefusal(
        "invite-invalid",
        `${start}, and does not know this invite: try again when the inviter has been online, and ask for a new one if that fails`,
        loss,
      );
}

/** Undefined unless the error is one of the keeper's disk. The text names no file. */
export function diskRefusal(error: unknown): LatticeError | undefined {
  const { code } = LatticeError.from(error);
  if (code !== "disk-full" && code !== "corrupt") return undefined;
  const [what, fault] = code === "corrupt" ? ["a damaged copy", { isDamaged: true }] : ["a full disk", {}];
  return new FaultRefusal(
    "unavailable",
    `the keeper has ${what}: tell its operator, and try again later`,
    fault,
  );
}
