/**
 * The reasons for which a member refuses a join. The member throws a `refusal`, and the newcomer passes what it
 * receives to `explainRefusal`. The *newcomer* is the node that asks to join. A keeper answers joins like a member.
 *
 * A general error code, a text and the refusal's name travel between the two. The newcomer looks the refusal up in the
 * same table, to find the *problem*, which is the code that apps act on, and the advice. Release 0.6 sends no name, and
 * looks up the text, so the texts must not change.
 */
import {
  advice,
  coded,
  codeIn,
  LatticeError,
  reason,
  reasonOf,
  type Advice,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { REFUSAL_TEXTS } from "@lattice/sync";

const INVALID = "invite-invalid";
const DENIED = "permission-denied";
/** A node that does not know a phrase cannot tell whether the fault is its own. */
const IF_PHRASE_IS_RIGHT =
  "if the phrase is right, that node is behind or has lost the store, so use a new link from another member";
const NEW_IDENTITY = "join with a new identity, in an empty data directory";

/**
 * `code` is the general error code that travels with the text. It reaches callers as it is, so it
 * stays even if another would fit as well. Each text has the form "what is wrong: what to do", or only the first part.
 */
const REFUSALS = {
  withdrawn: { code: INVALID, problem: INVALID, text: REFUSAL_TEXTS.withdrawn },
  demoted: {
    code: DENIED,
    problem: INVALID,
    text: "the inviter is no longer allowed to invite: ask an admin for an invite",
  },
  // The invite is older than the removal of the member that shows it.
  stale: {
    code: DENIED,
    problem: "removed",
    text: "this node was removed after the invite was made: ask for a new one",
  },
  // Many people have seen an invite for a group, and the former device that shows it may be stolen.
  loneDevice: {
    code: DENIED,
    problem: "removed",
    text: "an invite for a group lets no former device back in: ask for one of your own",
  },
  removed: {
    code: DENIED,
    problem: "removed",
    text: `this node was removed from this store: ${NEW_IDENTITY}`,
  },
  otherPerson: {
    code: DENIED,
    problem: "already-member",
    text: `this node is another member of this store: ${NEW_IDENTITY}`,
  },
  // A former member has shown an invite that cannot bring it back. The admins are told.
  former: { code: INVALID, problem: "awaiting-admin", text: "only an admin can let a former member back in" },
  formerPhrase: {
    code: INVALID,
    problem: "awaiting-admin",
    text: "no present member of this store has this recovery phrase: ask an admin to readmit you",
  },
  // An admin has let the person back in, and a new device of theirs has shown an invite.
  returned: {
    code: DENIED,
    problem: "phrase-needed",
    text: "you are a member again, but this device is new to the store: give the phrase",
  },
  // A former device has asked a member whose role is too low to admit it.
  rank: {
    code: INVALID,
    problem: "admin-needed",
    text: "this member cannot admit you: try again when the inviter is online",
  },
  // The *enrolment* is the admission that the newcomer signs itself.
  enrolment: { code: INVALID, problem: "join-refused", text: "the enrolment is invalid" },
  devices: {
    code: DENIED,
    problem: "too-many-devices",
    text: "this person has too many devices: remove one first",
  },
  // The newcomer's software is too old for the store's version of the protocol.
  level: {
    code: DENIED,
    problem: "update-needed",
    text: REFUSAL_TEXTS.level,
  },
  guesses: {
    code: "resource-exhausted",
    problem: "too-many-attempts",
    text: "too many wrong invites from this node: try again in ten minutes",
  },
} as const;

type RefusalName = keyof typeof REFUSALS;
type Problem = (typeof REFUSALS)[RefusalName]["problem"];

/** The member's texts cannot change, so for these problems the newcomer replaces their second part with this advice. */
const BETTER_ADVICE: { readonly [Each in Problem]?: Reason } = {
  "too-many-devices": "remove one on a device that still works",
  "awaiting-admin": reason`${advice("ask-readmission", "ask an admin to readmit you")}, and then repeat this`,
  "phrase-needed": reason`${advice("give-phrase", "give the phrase")}, or recover with it and a link, for which any member can ${advice("make-link", "make one")}`,
};

export function refusal(name: RefusalName): LatticeError {
  const { code, text } = REFUSALS[name];
  // A keeper reads the name too, to see whether a fault of its own may explain the refusal.
  return new LatticeError(code, text, { details: { refusal: name } });
}

/**
 * Adds the problem and the advice to a refusal that a newcomer has received. Other errors stay as they are. `shown` is
 * what the newcomer has shown to the member, and `self` is its key.
 */
export function explainRefusal(error: unknown, shown: "invite" | "phrase", self: PubKey): unknown {
  const { code, message: text, details } = LatticeError.from(error);
  // A member passes on only errors with these codes. An error that has a problem already needs no other.
  const isRefusal = code.startsWith("invite-") || code === DENIED || code === "resource-exhausted";
  const hasProblem = codeIn(reasonOf(error)) !== undefined;
  if (!isRefusal || hasProblem) return error;

  const received = { text, advice: adviceIn(text) };
  // These two error codes are specific enough, so they get no problem.
  if (code === "invite-used" || code === "invite-expired")
    return new LatticeError(code, received, { details });

  const [name, entry] =
    Object.entries(REFUSALS).find(([key, each]) => key === details["refusal"] || each.text === text) ?? [];
  if (shown === "phrase" && name === "removed")
    return new LatticeError(code, phraseLiftsNoRemoval(self), { details });

  const known = entry?.problem;
  if (known !== undefined && BETTER_ADVICE[known] !== undefined) {
    const whatIsWrong = text.split(":")[0]!;
    const advised = reason`${whatIsWrong}: ${BETTER_ADVICE[known]}`;
    return new LatticeError(code, coded(known, {}, advised), { details });
  }

  const problem = known ?? (code === INVALID ? INVALID : "join-refused");
  // Released apps expect the one problem `invite-invalid` for a withdrawn and for an unknown invite, so its data names
  // the cause. A *withdrawn* invite is one that a member has cancelled. One whose inviter was demoted counts as that
  // too. A text that the table lacks means that the member does not know what it was shown.
  const cause = known ? "withdrawn" : `unknown-${shown}`;
  const why =
    problem === INVALID && cause === "unknown-phrase" ? reason`${received}; ${IF_PHRASE_IS_RIGHT}` : received;
  return new LatticeError(code, coded(problem, problem === INVALID ? { cause } : {}, why), { details });
}

/** The usual text advises a new identity. But the phrase is valid, so its user need not become a new person. */
function phraseLiftsNoRemoval(self: PubKey): Reason {
  const key = shortForm(self);
  const text = reason`this node was removed from this store, which only an admin can undo: ${advice("ask-readmission", "ask an admin to readmit it", key)} by its key ${key}, or recover with the phrase in an empty data directory`;
  return coded("removed", {}, text);
}

/**
 * Whether a keeper has refused because it does not have the store, or may have lost a part. Such a refusal does not
 * show that the phrase is wrong.
 */
export function isKeeperMissingData(error: unknown): boolean {
  const lacksStore = LatticeError.from(error).details["refusal"] === "unknownStore";
  return lacksStore || codeIn(reasonOf(error))?.code === "keeper-restored";
}

/** Whether a team has refused a phrase because its whole person has left or was removed. */
export function isFormerMemberRefusal(error: unknown): boolean {
  return codeIn(reasonOf(error))?.code === "awaiting-admin";
}

/** Finds the advice in the words of a refusal, such as "ask for a new one", and returns it as data. */
function adviceIn(refused: string): Advice[] {
  const [text, subject] =
    /ask ((?:an admin )?for (?:a new \w+|an invite|one of your own))$/.exec(refused) ?? [];
  if (text !== undefined) return [{ kind: "ask-invite", text, subject }];
  return refused.includes("try again") ? [{ kind: "retry", text: "try again" }] : [];
}
