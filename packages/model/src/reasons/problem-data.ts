type Nothing = Record<never, never>;

/** The data of each problem that an app can word for its users (problems.md). Teams, devices and keepers are given by their names. */
export interface ProblemData {
  // Accounts.
  "account-deleted": Nothing;
  "account-ended": Nothing;
  "account-exists": Nothing;
  "old-phrase-needed": Nothing;
  "move-unfinished": Nothing;
  "devices-not-moved": { devices: string };
  "newer-phrase": { team: string; device: string };
  "members-merged": { team: string };
  "circles-not-moved": { team: string };
  "two-members": { team: string; member: string };
  "keys-remain": { team: string; keys: string };
  "member-without-device": { member: string };
  outranked: { member: string };
  "account-not-deleted": Nothing;
  "account-not-found": Nothing;
  "account-not-kept": { cause?: string };
  "account-without-team": Nothing;
  "account-has-stranger": { name: string };
  "device-removed": Nothing;
  "device-retired": { device: string };
  "many-devices": { count: number };
  /** Without a `cause`, the member has left, or has removed a device. */
  "group-link-ended": { member: string; cause?: "lower-role" | "removal" };
  "would-end-link": { member: string; cause?: "lower-role" | "removal" };
  "device-still-in-account": { device: string; key: string; team: string };
  "device-still-in-team": { device: string; key: string; team: string };
  "link-for-account": Nothing;
  "link-not-for-account": Nothing;
  "passkey-cancelled": Nothing;
  "passkey-not-kept": Nothing;
  "passkey-not-synced": Nothing;
  "passkey-unknown": Nothing;
  "passkey-unsupported": Nothing;
  "passkeys-not-moved": Nothing;
  "phrase-added-late": { teams: string };
  "phrase-invalid": Nothing;
  "phrase-lost": Nothing;
  "phrase-needed": Nothing;
  "phrase-unconfirmed": Nothing;
  "phrase-unsaved": Nothing;
  "phrase-wrong": Nothing;
  "role-unconfirmed": { team: string };
  "team-doubtful": { team: string };
  "team-ended": { team: string };
  "team-missing": { team: string };
  "team-not-in-account": { team: string };
  "files-not-kept": { team: string; count: number };
  "team-not-kept": { team: string; cause?: string };
  "team-not-left": { team: string };
  "team-not-moved": { team: string };
  "not-in-team": { team: string };
  // Joining and recovering.
  "nobody-reachable": Nothing;
  "admin-needed": Nothing;
  "awaiting-admin": Nothing;
  "invite-invalid": { cause?: "withdrawn" | "unknown-invite" | "unknown-phrase" };
  "invite-needed": Nothing;
  "link-needed": Nothing;
  "keeper-needed": Nothing;
  "already-member": Nothing;
  "member-behind": Nothing;
  "too-many-devices": Nothing;
  "too-many-attempts": Nothing;
  "join-refused": Nothing;
  "join-unfinished": Nothing;
  // Teams.
  "only-owner": { team: string };
  "only-admin": { team: string };
  "admins-absent": { team: string; days: number };
  "copy-incomplete": Nothing;
  "only-key": { team: string };
  "only-here": Nothing;
  "only-there": { member: string };
  "admission-cut": { member: string };
  "member-asks-back": { member: string };
  "member-deleted-account": { member: string };
  "phrase-works-again": { member: string };
  "member-doubtful": { member: string };
  "joined-meanwhile": { member: string };
  "would-evict": { members: string };
  "would-remove": { devices: string };
  /** `ids` are those of its keys, one for the account and for each team, with commas between them. */
  "removes-phrase": { ids: string };
  /** `circle` is empty for a chat. */
  "circle-stranded": { team: string; member: string; circle: string };
  "would-undo": { team: string; members: string };
  "would-cut": { member: string; count: number };
  "writes-cut": { count: number };
  "writes-missed": { member: string; count: number };
  "writes-unreadable": { member: string; count: number };
  "states-differ": { member: string };
  "members-offline": { team: string };
  "team-deleted": { team: string; id: string };
  "team-archived": { team: string };
  "team-closed": Nothing;
  leaving: Nothing;
  removed: Nothing;
  /** `ids` has the first 200, one on each line. */
  "invalid-rows": { count: number; table: string; ids: string };
  "old-rows": { count: number; table: string };
  "deletes-unconfirmed": { members: string };
  orphans: { count: number };
  /** `circle` is the name, or the names of the other people. */
  "circle-locked": { id: string; circle: string };
  // Keepers.
  "keeper-unreachable": Nothing;
  "keeper-not-told": { keeper: string };
  "keeper-out-of-service": { keeper: string };
  "keeper-damaged": { keeper: string };
  "keeper-restored": { keeper: string; fromMs: number };
  "keeper-outdated": { keeper: string };
  "members-not-moved": { members: string };
  "quota-full": { keeper: string; usedBytes: number; quotaBytes: number };
  /** `file` is its name, or its key in a map; empty if unknown. `row` is an id. */
  "file-too-large": { file: string; sizeBytes: number; table?: string; row?: string };
  // This device.
  "browser-too-old": Nothing;
  "clock-wrong": { aheadMs: number };
  "writes-delayed": { waitMs: number };
  "cannot-sync": Nothing;
  "identity-missing": Nothing;
  "keys-missing": Nothing;
  "files-damaged": { count: number };
  "disk-full": Nothing;
  "update-needed": Nothing;
}

export type ProblemCode = keyof ProblemData;
