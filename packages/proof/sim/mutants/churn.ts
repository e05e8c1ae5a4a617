/** Mutants of revocations, cuts, leaving and archives (weaver.md §7). They run with the plans of `pnpm sim churn`. */
import type { Mutant } from "./mutant.ts";

const STANDING = "packages/systemstore/src/standing.ts";
const SETTLE = "packages/systemstore/src/settle-members.ts";
const SETTLE_CUTS = "packages/systemstore/src/settle-cuts.ts";
const APPLY_OP = "packages/systemstore/src/apply-op.ts";
const APPLIED = "packages/kernel/src/state/applied-standings.ts";
const REGISTERS = "packages/kvstore/src/registers/registers.ts";
const LIFECYCLE = "packages/node/src/features/membership/lifecycle/lifecycle.ts";

export const churnMutants: readonly Mutant[] = [
  {
    name: "one-cut-is-enough",
    file: STANDING,
    find: "cuts.every(({ tips }) => position.isWithin(tips))",
    replace: "cuts.some(({ tips }) => position.isWithin(tips))",
    about: "a write counts if it lies within the cut of any one revocation",
  },
  {
    name: "step-down-erases-past",
    file: STANDING,
    find: "if (cuts.length > 0) return cuts.every(({ tips }) => position.isWithin(tips));",
    replace: "if (!cuts.every(({ tips }) => position.isWithin(tips))) return false;",
    about: "a removed member erases its earlier writes with a back-dated step down",
  },
  {
    name: "return-covers-absence",
    file: STANDING,
    find: "!term.isReturn && holds(",
    replace: "holds(",
    about: "a readmission gives effect to what the member wrote while it was removed",
  },
  {
    name: "root-cut-in-child",
    file: STANDING,
    find: "return cut === undefined ? revocation : { ...revocation, cut };",
    replace:
      "return inRoot === undefined ? revocation : { ...revocation, cut: cut ?? { tips: [], by: [], kept: [] } };",
    about: "all of a removed member's writes in a child store are cut until an admin draws the line",
  },
  {
    name: "rank-ignored",
    file: "packages/systemstore/src/may-revoke.ts",
    find: "if (compareRanks(rank, grant) > 0) return grant.role;",
    replace: "if (grant.role < Role.OWNER || compareRanks(rank, grant) > 0) return grant.role;",
    about: "an admin can revoke a senior admin",
  },
  {
    name: "readmission-lifts-all",
    file: SETTLE,
    find: "if (isNamedIn(grant.after, ending.name)) continue;",
    replace: "if (grant.after.length > 0) continue;",
    about: "a readmission also lifts revocations that its author had not seen",
  },
  {
    name: "cut-admin-still-acts",
    file: SETTLE,
    find: " || !holds(term, role, this.#ancestry.positionOf(at.id))",
    replace: "",
    about: "a removed admin can still admit and revoke",
  },
  {
    name: "last-owner-leaves",
    file: SETTLE,
    find: "if (lastOwner === undefined) return settlement;",
    replace: "if (lastOwner === undefined || lastOwner.length > 0) return settlement;",
    about: "two owners that leave at once leave the store without an owner",
  },
  {
    name: "first-owner-stays",
    file: SETTLE,
    find: "compareBytes(each[0]!.id, latest[0]!.id) > 0",
    replace: "compareBytes(each[0]!.id, latest[0]!.id) < 0",
    about: "the earlier of two owners that leave stays",
  },
  {
    name: "notice-not-verified",
    file: SETTLE,
    find: "if (!isOwn && !verifyNotice(op.stepDown, idHash(creator.id))) return undefined;",
    replace: "",
    about: "any writer can claim that another member has left",
  },
  {
    name: "cut-writer-still-admits",
    file: SETTLE,
    find: "if (!mayWrite(roleOfSystemOp(this.standingOf(author), this.#ancestry.positionOf(id)))) return;",
    replace: "",
    about: "a removed writer can still redeem an invite for a newcomer",
  },
  {
    name: "last-cut-replaces",
    file: SETTLE_CUTS,
    find: "distinct([...(cut?.tips ?? []), ...tips])",
    replace: "distinct(tips)",
    about: "a second cut in a child store replaces the first instead of adding to it",
  },
  {
    name: "cut-order-counts",
    file: APPLY_OP,
    find: "const { role, granted } = author;",
    replace: "const { granted } = author;\n  const role = granted;",
    about: "a removed admin can still archive a store and add children",
  },
  {
    name: "fork-within-cut",
    file: "packages/kernel/src/log/lineage.ts",
    find: "return wseq <= branch.wseqBySeq.get(branch.seq)! && wseq === this.#predecessor(branch, intention.seq);",
    replace: "return true;",
    about: "a fork below the cut counts, because only sequence numbers are compared",
  },
  {
    name: "fork-not-rejudged",
    file: APPLIED,
    find: "return Math.min(first ?? Infinity, lineage.firstForkOf(author) ?? Infinity);",
    replace: "return first ?? Infinity;",
    about: "a late revocation misses the other branch of a forked member",
  },
  {
    name: "cut-never-lifted",
    file: APPLIED,
    find: "return a.role !== b.role || ",
    replace: "return a.role > b.role || ",
    about: "a write stays cut after the revocation has lost its effect",
  },
  {
    name: "child-not-rejudged",
    file: "packages/kernel/src/state/corrections.ts",
    find: "this.#options.standings.isReviewed = false;\n    return this.#correct((tx, table) => {",
    replace: "return this.#correct((tx, table) => {",
    about: "a child store keeps its writes as they are when roles change in the root",
  },
  {
    name: "removed-not-witnessed",
    file: "packages/systemstore/src/roles.ts",
    find: "roles.highestRole?.(author) ?? roles.roleNow(author)",
    replace: "roles.roleNow(author)",
    about: "a node holds back a removed member's writes, and all that others have built on them",
  },
  {
    name: "undo-not-told",
    file: "packages/kernel/src/state/projection.ts",
    find: "restarted: restart || hasReapplied",
    replace: "restarted: restart",
    about: "streams do not learn that writes were undone",
  },
  {
    name: "dormant-hands-on-nothing",
    file: REGISTERS,
    find: "else named.push(...handedOn);",
    replace: "",
    about: "what a cut write replaced stays as a conflict after somebody has built on the cut write",
  },
  {
    name: "replaced-value-not-back",
    file: "packages/kvstore/src/registers/take-back.ts",
    find: "} else register.addHead(back);",
    replace: "}",
    about: "undoing a write does not bring back the value that it replaced",
  },
  {
    name: "log-entry-not-undone",
    file: "packages/logstore/src/logstore.ts",
    find: "? undoAppend(tx, op)",
    replace: "? undefined",
    about: "a cut entry stays in the log",
  },
  {
    name: "former-member-served",
    file: "packages/node/src/stores/membership.ts",
    find: "return system.memberKeys().filter(",
    replace: "return [...system.memberKeys(), ...system.formerMembers().map(({ key }) => key)].filter(",
    about: "a node keeps its sessions with a removed member",
  },
  {
    name: "last-batch-leaks",
    file: "packages/sync/src/session.ts",
    find: "return this.mayRead() && !this.#active",
    replace: "return !this.#active",
    about: "a session sends what it has queued although the member is removed",
  },
  {
    name: "child-cut-not-written",
    file: "packages/node/src/features/membership/members/child-cuts.ts",
    find: "if (isInTransit) return;",
    replace: "if (!isInTransit || !isDue) return;",
    about: "a child store that the revoker did not hold never gets the cut",
  },
  {
    name: "leaves-before-sync",
    file: "packages/node/src/features/membership/members/departures.ts",
    find: "if (isHandedOver !== true) return",
    replace: "if (isHandedOver === false) return",
    about: "a member leaves before another one has its writes",
  },
  {
    name: "archive-stops-at-parent",
    file: LIFECYCLE,
    find: "if (row?.status === STATUS.archived) found",
    replace: "if (row?.status === STATUS.archived && origin === entry) found",
    about: "the children of an archived store stay in use",
  },
  {
    name: "cut-child-in-use",
    file: LIFECYCLE,
    find: 'if (cut !== undefined) found = { kind: "cut", origin, by: cut.author };',
    replace: "",
    about: "a child store that a removed admin has created stays in use",
  },
];
