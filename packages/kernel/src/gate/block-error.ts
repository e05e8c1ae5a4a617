/** Turns a block into the error of a refused call, and into a reason that each edge can put into its own words. */
import {
  advice,
  reason,
  toHex,
  durationText,
  FUTURE_MS_MAX,
  LatticeError,
  type ErrorCode,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { MORE_STACK, type Block, type BlockOf } from "./block.ts";

const CODES: Record<Block["kind"], ErrorCode> = {
  archived: "failed-precondition",
  "needs-update": "unsupported-schema",
  rebuilding: "unavailable",
  returning: "unavailable",
  "not-writer": "permission-denied",
  leaving: "permission-denied",
  "shut-out": "permission-denied",
  "has-data-child": "failed-precondition",
  "missing-own-writes": "unavailable",
  restored: "unavailable",
  importing: "unavailable",
  "disk-full": "disk-full",
  locked: "unavailable",
};

const NAMES_MAX = 3;

/** Its details have the kind as `block`, and the other fields of the block as text. */
export function blockError(block: Block, why: Reason = blockReason(block)): LatticeError {
  const { kind, ...fields } = block;
  const details: Record<string, string> = { block: kind };
  for (const [name, value] of Object.entries(fields))
    if (value !== undefined) details[name] = value instanceof Uint8Array ? toHex(value) : String(value);
  return new LatticeError(CODES[kind], why, { details });
}

/** Says in one line what is wrong and what to do; empty without a block. */
export function blockReason(block: Block | undefined): Reason {
  if (block === undefined) return "";
  switch (block.kind) {
    case "archived":
      return describeArchived(block);
    case "needs-update": {
      if (block.cause === "changed-code")
        return reason`${block.type!}: this code gives earlier writes other results: restore it, and put the change into a new version; to accept the new results instead, ${advice("rebuild", "rebuild the store")}, or for all members ${advice("accept-changes", "upgrade it with acceptChanges")}`;
      if (block.needed === MORE_STACK)
        return `${block.type} runs out of stack on a write: use loops instead of recursion in its schema and its apply, or run it with a larger stack`;
      if (block.type === undefined) return "the store needs a newer Lattice: update this node";
      return `the store needs a newer ${block.type} (schema ${block.needed}, this node has ${block.supported}): update this node`;
    }
    case "rebuilding":
      return `the state of the store is being rebuilt, ${block.projectedCount} of ${block.intentionCount} writes so far: try again soon`;
    case "returning":
      return reason`this node cannot write until its earlier writes are back: ${adviseReturning(block)}`;
    case "not-writer":
      return describeNotWriter(block);
    case "leaving":
      return "this node is leaving the store, so it takes no new writes";
    case "shut-out":
      return reason`${block.why}; ${advice("ask-readmission", "ask an admin to readmit you")}`;
    case "has-data-child":
      return `the team keeps its data in the child store "${block.child}": write to that child`;
    case "missing-own-writes":
      return block.cause === "rebuild"
        ? reason`this node may lack writes of its own since its log was rebuilt: sync with a member, ${orFork()}`
        : "this node is missing some of its own recent writes, perhaps after a restored backup; it is fetching them: try again soon";
    case "restored":
      return "this node may lack its own writes after a restore: let it sync";
    case "importing":
      return "this node has only a part of the store, because its import has not finished: if it was interrupted, repeat the import";
    case "locked":
      return block.authors.length === 0
        ? "this node lacks the keys of the store: join again, or wait until a member is online"
        : `this node lacks the key for writes of ${listNames(block.authors)}: it comes when a member that has it is online; if none has, an admin must remove the author`;
    case "disk-full":
      return block.system === undefined
        ? "the disk is full: free some space to write again"
        : `the disk reports errors (${block.system}): writing resumes when it works again`;
  }
}

function describeArchived({ movedTo, cause, byName, above }: BlockOf<"archived">): Reason {
  const who = byName || "a member";
  const what = above === undefined ? "the store" : `the store "${above}" above this one`;
  if (movedTo !== undefined)
    return `${who} has moved the team to the store ${shortForm(movedTo)}, and has archived this one: use that, or ask ${who} for an invite`;
  if (cause === "destroyed")
    return reason`${who} has destroyed ${what}: ${advice("delete-store", "delete it")} to remove this node's copy`;
  const why =
    cause === "cut" ? `${who} created ${what} after its role was revoked` : `${who} has archived ${what}`;
  return reason`${why}: an admin can ${advice("unarchive", above ? `unarchive "${above}"` : "unarchive it", above)}`;
}

function adviseReturning({ waitsFor, holders }: BlockOf<"returning">): Reason {
  const fork = orFork();
  if (waitsFor === "holders") return reason`connect to ${listNames(holders)}, ${fork}`;
  if (waitsFor === "sync") return reason`wait for the sync, or ${advice("diagnose-sync", "diagnose it")}`;
  return reason`sync with a member that has the whole store, ${waitsFor === "members" ? "or join again with a link" : fork}`;
}

function orFork(): Reason {
  return reason`or ${advice("resume-writes", "resume writes")} to continue with a fork of its log`;
}

/** Lists the first few names, and counts the rest. */
export function listNames(names: readonly string[]): string {
  const restCount = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(", ") + (restCount > 0 ? ` and ${restCount} more` : "");
}

function describeNotWriter(block: BlockOf<"not-writer">): string {
  switch (block.cause) {
    case "reader":
      return "this node is not a writer of the store: ask an admin for that role";
    case "removed":
      return "this node is no longer a member of the store: ask an admin to readmit it";
    case "not-admitted":
      return "this node has not received its membership yet: it arrives with the first sync; if you imported the store, join it with an invite";
    case "clock-behind":
      return `this node's clock is ${durationText(block.offsetMs)} behind those of other members: correct it to use the store`;
    case "admission-ahead":
      return `this node is let into the store in ${durationText(block.offsetMs - FUTURE_MS_MAX)}, since what says so is dated ${durationText(block.offsetMs)} ahead of its clock: if the clock is behind, correct it`;
  }
}
