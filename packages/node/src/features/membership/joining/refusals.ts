/**
 * The reasons for which a member refuses a join. A refusal travels as a general code and a text, so the newcomer finds its
 * problem and its advice by that text. Released members send these texts too, so they must not change.
 */
import {
  advice,
  coded,
  codeIn,
  LatticeError,
  reason,
  reasonOf,
  type Advice,
  type Reason,
} from "@lattice/model";
import { INVITE_WITHDRAWN } from "@lattice/sync";

const INVALID = "invite-invalid";
const DENIED = "permission-denied";
const NEW_IDENTITY = "join with a new identity, in an empty data directory";

const REFUSALS = {
  withdrawn: [INVALID, INVALID, INVITE_WITHDRAWN],
  demoted: [DENIED, INVALID, "the inviter is no longer allowed to invite: ask an admin for an invite"],
  stale: [DENIED, "removed", "this node was removed after the invite was made: ask for a new one"],
  loneDevice: [
    DENIED,
    "removed",
    "an invite for a group lets no former device back in: ask for one of your own",
  ],
  // Only release 0.4 sends this one.
  group: [
    DENIED,
    "awaiting-admin",
    "an invite for a group lets no former member back in: ask for one of your own",
  ],
  removed: [DENIED, "removed", `this node was removed from this store: ${NEW_IDENTITY}`],
  otherPerson: [DENIED, "already-member", `this node is another member of this store: ${NEW_IDENTITY}`],
  former: [INVALID, "awaiting-admin", "only an admin can let a former member back in"],
  formerPhrase: [
    INVALID,
    "awaiting-admin",
    "no present member of this store has this recovery phrase: ask an admin to readmit you",
  ],
  returned: [
    DENIED,
    "phrase-needed",
    "you are a member again, but this device is new to the store: give the phrase",
  ],
  rank: [INVALID, "admin-needed", "this member cannot admit you: try again when the inviter is online"],
  reader: [INVALID, "admin-needed", "this member is a reader, and cannot admit you"],
  enrolment: [INVALID, "join-refused", "the enrolment is invalid"],
  devices: [DENIED, "too-many-devices", "this person has too many devices: remove one first"],
  level: [DENIED, "update-needed", "this store needs a newer Lattice: update, then join again"],
  guesses: [
    "resource-exhausted",
    "too-many-attempts",
    "too many wrong invites from this node: try again in ten minutes",
  ],
} as const;

/** These replace the advice in the text of a refusal. */
const WAYS_BACK: { readonly [Code in (typeof REFUSALS)[keyof typeof REFUSALS][1]]?: Reason } = {
  "too-many-devices": "remove one on a device that still works",
  "awaiting-admin": reason`${advice("ask-readmission", "ask an admin to readmit you")}, and then repeat this`,
  "phrase-needed": reason`${advice("give-phrase", "give the phrase")}, or recover with it and a link, for which any member can ${advice("make-link", "make one")}`,
};

export function refusal(name: keyof typeof REFUSALS): LatticeError {
  const [code, , text] = REFUSALS[name];
  return new LatticeError(code, text, { details: { refusal: name } });
}

/** Adds the problem and the advice to a refusal that a newcomer has received. Other errors stay as they are. */
export function explainRefusal(error: unknown, shown: "invite" | "phrase"): unknown {
  const { code, message: text, details } = LatticeError.from(error);
  const isRefusal = code.startsWith("invite-") || code === DENIED || code === "resource-exhausted";
  if (!isRefusal || codeIn(reasonOf(error))) return error;
  const said = { text, advice: adviceOf(text) };
  if (code === "invite-used" || code === "invite-expired") return new LatticeError(code, said, { details });
  const known = Object.values(REFUSALS).find((each) => each[2] === text)?.[1];
  if (known !== undefined && WAYS_BACK[known] !== undefined) {
    return new LatticeError(code, coded(known, {}, reason`${text.split(":")[0]!}: ${WAYS_BACK[known]}`), {
      details,
    });
  }
  const problem = known ?? (code === INVALID ? INVALID : "join-refused");
  const data = problem === INVALID ? { cause: known ? "withdrawn" : `unknown-${shown}` } : {};
  return new LatticeError(code, coded(problem, data, said), { details });
}

function adviceOf(refused: string): Advice[] {
  const [text, subject] =
    /ask ((?:an admin )?for (?:a new \w+|an invite|one of your own))$/.exec(refused) ?? [];
  if (text !== undefined) return [{ kind: "ask-invite", text, subject }];
  return refused.includes("try again") ? [{ kind: "retry", text: "try again" }] : [];
}
