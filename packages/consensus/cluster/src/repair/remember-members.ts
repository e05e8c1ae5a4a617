/** Keeps the addresses of the members in `cluster.json`, so that a member without a state knows whom to ask. */
import { LatticeError } from "@lattice/model";
import { isMember } from "@lattice/raft";
import type { MemberRow } from "../machine/member-rows.ts";
import { readMemberFile, writeMemberFile } from "../member/start/member-file.ts";
import type { MemberParts } from "../member/member-parts.ts";

export function rememberMembers({ id, machine, members, dataDirectory, log }: MemberParts): void {
  const { rows } = members;
  const asOf = machine.applied.index;
  if (!isMember(machine.membership, id) || rows.length === 0) return;
  try {
    const file = readMemberFile(dataDirectory);
    if (file === undefined || asOf < file.known.asOf || textOf(rows) === textOf(file.known.rows)) return;
    writeMemberFile(dataDirectory, { ...file, known: { asOf, rows } });
  } catch (error) {
    log("warn", `cannot save the addresses of the members: ${LatticeError.from(error).message}`);
  }
}

function textOf(rows: readonly MemberRow[]): string {
  return rows
    .map(({ id, peerUrls }) => `${id} ${peerUrls.join()}`)
    .toSorted()
    .join();
}
