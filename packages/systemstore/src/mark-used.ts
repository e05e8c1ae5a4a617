import { concatBytes, equalBytes } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { INVITE, parse, type Rows } from "./rows.ts";

/** Notes a newcomer in the row of the invite that its admission names. */
export function markUsed(table: Rows, admit: weaver.Admit | weaver.Redeem): void {
  if (admit.secretHash.length === 0) return;
  const key = concatBytes(INVITE, admit.secretHash);
  const stored = table.get(key);
  if (stored === undefined) return;
  const row = parse(weaver.InviteRow, stored);
  if (row.usedBy.length > 0 || row.users.some((each) => equalBytes(each, admit.member))) return;
  const use = row.uses === undefined ? { usedBy: admit.member } : { users: [...row.users, admit.member] };
  table.put(key, weaver.InviteRow.toBinary({ ...row, ...use }));
}
