/**
 * Words a reason for the user of an app, who runs no node and no keeper.
 *
 * A line says what is wrong first, and then gives details and advice. The user's line ends before the first clause that is for
 * operators, and gets the remedy of its code instead.
 */
import type { AdviceKind } from "@lattice/model/errors";
import type { Problem } from "../../types.ts";

/** Following these needs a command, a flag or a network's settings. */
const FOR_OPERATORS: readonly AdviceKind[] = [
  "admit-pages",
  "connect-back",
  "diagnose-node",
  "diagnose-sync",
  "enable-relay",
  "import",
  "import-identity",
  "list-files",
  "load-type",
  "raise-relay-quota",
  "rebuild",
  "restore-account",
  "show-its-node",
  "show-node",
  "verify",
];

/** Addresses have no kind, and neither has the advice of another node, which arrives as text. */
const WITHOUT_KIND =
  /\/(ip[46]|dns[46]?|memory)\/|wss?:\/\/|^\. Tried |the peer is unreachable|that it runs there|data directory|(ask|tell) (its|the|the keeper's) operator|its operator must/;

const RECONNECT = "check the connection, and try again";
const SUPPORT = "contact the app's support";
const SIGN_OUT = "sign out, and join with a new invite";

const REMEDIES: { readonly [Code in Problem["code"]]?: string } = {
  "nobody-reachable": RECONNECT,
  "keeper-unreachable": RECONNECT,
  "join-unfinished": RECONNECT,
  unavailable: "try again later",
  "invite-needed": "ask for an invite",
  "link-needed": "ask a member for a new link",
  removed: SIGN_OUT,
  "already-member": SIGN_OUT,
  // What is left of these has advice.
  "admin-needed": "",
  "cannot-sync": "",
  "files-not-kept": "",
  "team-missing": "",
};

/** The node says these in terms of stores and their copies, so no part of its line is for users. */
const LINES: { readonly [Code in Problem["code"]]?: string } = {
  "team-deleted": "the team was deleted",
  "team-archived": "the team was archived: ask an admin",
};

export function lineForUsers({ code, text, advice }: Problem): string {
  const line = LINES[code];
  if (line !== undefined) return line;
  const clauses = text.split(/(?=[:;.] )/);
  const gives = (clause: string, kinds: readonly AdviceKind[]): boolean =>
    advice.some((each) => kinds.includes(each.kind) && clause.includes(each.text));
  const end = clauses.findIndex((clause) => gives(clause, FOR_OPERATORS) || WITHOUT_KIND.test(clause));
  if (end < 0) return text;
  const remedy = REMEDIES[code] ?? SUPPORT;
  const kept = clauses.slice(0, end).filter((clause) => remedy === "" || !gives(clause, ["retry"]));
  return (kept.join("") || "the app cannot do this now") + (remedy && `: ${remedy}`);
}
