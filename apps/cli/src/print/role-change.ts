/** Shows a change of a role, and what a revocation keeps and cuts. */
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { labelOf } from "../doctor/steps.ts";
import type { Paint } from "./paint.ts";
import { alignRows } from "./table.ts";
import { oneLine } from "./text.ts";

export interface RoleChangeOptions {
  /** 0 for none. */
  readonly sinceMs: number;
  readonly keepAdmitted: boolean;
  /** False for a dry run, after which the user can still act on advice. */
  readonly isDone: boolean;
  readonly paint: Paint;
}

export function roleChangeLines(reply: daemon.RoleReply, options: RoleChangeOptions): string[] {
  if (reply.cuts.length === 0) return roleLines(reply, options.paint);
  const name = labelOf(reply);
  return roleLines(reply, options.paint, {
    since: options.sinceMs === 0 ? [] : [new Date(options.sinceMs).toISOString()],
    writes: writeTexts(reply, options),
    ...(options.isDone ? { fetched: reply.atRisk.map(oneLine) } : { "at risk": riskTexts(reply) }),
    "no cut": reply.uncutChildren.map(
      (child) =>
        `${oneLine(child)}: writes of ${name} count until an admin's node has fetched this store, and then lose their effect`,
    ),
    admitted: reply.admitted.map((member) => admittedText(member, options)),
    invites:
      reply.openInviteCount === 0
        ? []
        : [`${reply.openInviteCount} open; if ${name} may have seen one, withdraw it (see: peer invites)`],
  });
}

/** The roles in the reply are only those of the new owner, so a further line says what the former ones become. */
export function handOverLines(
  reply: daemon.RoleReply,
  { isDone, paint }: Pick<RoleChangeOptions, "isDone" | "paint">,
): string[] {
  const text = isDone
    ? `${labelOf(reply)} is the only owner; you and all other former owners are now admins`
    : `${labelOf(reply)} would be the only owner; you and all other owners would become admins`;
  return roleLines(reply, paint, { owners: [text] });
}

/** Shows the roles, the devices that they apply to, and further sections by their labels. */
export function roleLines(
  reply: daemon.RoleReply,
  paint: Paint,
  sections: Readonly<Record<string, readonly string[]>> = {},
): string[] {
  const isImplied = reply.devices.length === 1 && reply.devices[0] === reply.name;
  const devices = isImplied ? [] : reply.devices.map(oneLine);
  const rows = Object.entries({ devices, ...sections }).flatMap(([label, texts]) =>
    texts.map((text, index) => [index === 0 ? paint("faint", label) : "", text]),
  );
  return [roleText(reply), ...alignRows(rows)];
}

function roleText(reply: daemon.RoleReply): string {
  const [from, to] = [reply.roleFrom, reply.roleTo].map((role) => role || "not a member");
  return `${labelOf(reply)}: ${from === to ? `${from}, as before` : `${from} -> ${to}`}`;
}

function writeTexts(reply: daemon.RoleReply, { isDone, sinceMs }: RoleChangeOptions): string[] {
  const name = labelOf(reply);
  const advice = isDone || sinceMs > 0 ? "" : '; run "store sync" on that store first to keep them';
  const texts = reply.cuts.flatMap((cut) =>
    [
      cut.keptCount > 0 && `${cut.keptCount} kept`,
      cut.cutCount > 0 && `${cut.cutCount} cut`,
      Boolean(cut.finalCount) &&
        `${cut.finalCount} ${isDone ? "still count: a checkpoint covers them" : "in a checkpoint, cut only if an archive from before it is within reach"}`,
      cut.elsewhereCount > 0 && `${cut.elsewhereCount} cut that only other members hold${advice}`,
      cut.onlyMemberCount > 0 && `${cut.onlyMemberCount} cut that only ${name} holds`,
    ].flatMap((text) => (text === false ? [] : `${oneLine(cut.name) || shortHex(cut.storeId)}: ${text}`)),
  );
  const mayWrite = reply.roleTo !== "" && reply.roleTo !== "reader";
  const rest = mayWrite ? `have the role ${reply.roleTo}` : "are cut";
  const isLimited = reply.uncutChildren.length > 0 || reply.cuts.some(({ finalCount }) => finalCount);
  return [
    ...texts,
    isLimited
      ? `writes that still arrive in ${reply.cuts.map(({ name }) => oneLine(name)).join(", ")} ${rest}`
      : `any others ${rest}`,
  ];
}

function riskTexts(reply: daemon.RoleReply): string[] {
  if (reply.atRisk.length === 0) return [];
  const remedy = `only ${labelOf(reply)} may hold that, so the revocation fetches it first; if it cannot, it needs --force`;
  return [...reply.atRisk.map(oneLine), remedy];
}

function admittedText(member: daemon.AdmittedMember, { keepAdmitted, isDone }: RoleChangeOptions): string {
  if (!member.cut || keepAdmitted) return `${labelOf(member)} stays ${member.role}`;
  const remedy = isDone ? '"peer readmit" or "peer role" gives it back' : "--keep-admitted keeps it";
  return `${labelOf(member)} loses the role ${member.role}; ${remedy}`;
}
