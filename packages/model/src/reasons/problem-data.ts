type Nothing = Record<never, never>;

/** The data of each problem that an app can word for its users (problems.md). Teams, devices and keepers are given by their names. */
export interface ProblemData {
  // Accounts.
  "account-deleted": Nothing;
  "account-exists": Nothing;
  "account-not-found": Nothing;
  "account-not-kept": Nothing;
  "account-without-team": Nothing;
  "account-has-stranger": { name: string };
  "device-removed": Nothing;
  "device-still-in-account": { device: string; key: string; team: string };
  "device-still-in-team": { device: string; key: string; team: string };
  "link-for-account": Nothing;
  "phrase-invalid": Nothing;
  "phrase-needed": Nothing;
  "phrase-unsaved": Nothing;
  "phrase-wrong": Nothing;
  "team-doubtful": { team: string };
  "team-missing": { team: string };
  "team-not-in-account": { team: string };
  "team-not-kept": { team: string };
  // Teams.
  "only-owner": { team: string };
  "only-here": Nothing;
  "members-offline": { team: string };
  leaving: Nothing;
  removed: Nothing;
  "invalid-rows": { count: number };
  // Keepers.
  "keeper-unreachable": Nothing;
  "keeper-out-of-service": { keeper: string };
  "quota-full": { keeper: string; usedBytes: number; quotaBytes: number };
  // This device.
  "clock-wrong": { aheadMs: number };
  "disk-full": Nothing;
  "update-needed": Nothing;
}

export type ProblemCode = keyof ProblemData;
