import type { Grant } from "../../src/accounts/grant.ts";
import type { TeamRecord } from "../../src/team-record.ts";

export const GRANT: Grant = {
  account: "first",
  quotaBytes: 100_000,
  teamCountMax: 2,
  issuedMs: 1,
  expiresMs: 5_000,
};

export function recordOf(id: string, change: Partial<TeamRecord> = {}): TeamRecord {
  return { id, grant: GRANT, stores: [id], passes: [], bytes: 0, isOpen: true, activeMs: 0, ...change };
}
