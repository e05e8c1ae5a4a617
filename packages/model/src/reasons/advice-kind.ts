/**
 * Everything that a reason can advise. Each edge has its own words for these; see `Wording`.
 *
 * A kind names a remedy, and not a sentence. If a remedy has a kind already, fit the sentence to its words.
 */
export type AdviceKind =
  // Stores.
  | "list-stores"
  | "show-status"
  | "create-store"
  | "rename-store"
  | "copy-store"
  | "copy-with-right-time"
  | "invite-to-copy"
  | "upgrade"
  | "accept-changes"
  /** The subject is the name of the archived store, if that is one above. */
  | "unarchive"
  /** The subject, if any, is a team of the account. */
  | "destroy"
  | "leave"
  | "end-root"
  | "end-child"
  | "delete-store"
  | "show-children"
  | "choose-children"
  | "fetch-children"
  | "show-history"
  | "show-held-writes"
  | "show-log"
  // Repair and backup.
  | "verify"
  | "rebuild"
  | "restore"
  /** The subject is `verify` or `rebuild`. */
  | "upkeep"
  | "resume-writes"
  | "export"
  | "choose-export"
  | "import"
  | "import-again"
  | "import-identity"
  | "import-with-phrase"
  /** The subject, if any, is the checkpoint to build on. */
  | "prune"
  /** The subject is the checkpoint of the side that gives way. */
  | "replace-checkpoint"
  | "erase"
  /** The subject is a duration, or `window`. */
  | "archive-for"
  | "copy-with-window"
  // Sync and files.
  | "sync"
  | "await-copy"
  /** The subject is the name of the keeper that lacks a write. */
  | "stay-online"
  | "wait-longer"
  | "retry"
  | "list-files"
  | "drop-files"
  | "free-files"
  | "fetch-on-demand"
  // Members.
  | "list-members"
  | "list-invites"
  | "invite"
  /** The subject of these two is the words after "ask". */
  | "ask-invite"
  | "ask-admin"
  | "make-link"
  | "change-role"
  | "name-owner"
  | "add-owner"
  | "hand-over"
  | "ask-readmission"
  /** The subject of these two is a former member, in a form that a readmission accepts. */
  | "readmit"
  | "readmit-or-revoke"
  | "keep-admitted"
  | "repeat-changes"
  /** The subject of these three is a member. */
  | "revoke"
  | "keep-writes"
  | "keep-private-writes"
  // People.
  | "add-device"
  /** The subject is the name of the device. */
  | "remove-device"
  | "create-phrase"
  | "give-old-phrase"
  | "give-phrase"
  | "recover"
  // Accounts.
  | "confirm-phrase"
  /** Confirm the user's copy of a phrase that is no longer on the device. */
  | "check-phrase"
  | "save-account"
  | "join-account"
  | "join-team"
  | "link-device"
  | "recover-account"
  | "restore-account"
  | "delete-account"
  | "keep-account"
  /** The subject is `recover` if there is no call to repeat, and the user must start a recovery. */
  | "bring-teams"
  | "give-former-phrase"
  /** Give a phrase that a newer one has replaced. The subject, if any, is the device that it can remove. */
  | "give-earlier-phrase"
  | "new-phrase"
  | "without-phrase"
  | "list-teams"
  /** The subject is the name of the device. */
  | "remove-from-account"
  /** The subject is the name of the team, or the start of its id. */
  | "leave-team"
  // Encryption.
  | "copy-encrypted"
  | "add-keeper"
  | "list-keepers"
  // Connections.
  | "show-node"
  | "show-its-node"
  | "connect"
  | "connect-back"
  | "diagnose-node"
  | "diagnose-sync"
  | "diagnose-member"
  // A refusal that the caller can override.
  | "force"
  | "accept-ahead"
  | "accept-incomplete"
  /** The subject is a field of the request. Any store type may give this advice. */
  | "field"
  // How a node is started.
  | "start-node"
  | "use-running-node"
  | "other-directory"
  | "load-type"
  | "other-port"
  | "listen-for-others"
  | "skip-port-mapping"
  | "announce"
  /** The subject is the name of a member. */
  | "enable-relay"
  | "raise-relay-quota"
  | "admit-pages"
  | "larger-heap"
  | "trust-proxy"
  | "keeper-engines"
  | "keeper-import"
  | "keeper-final-import"
  | "keeper-export"
  | "keeper-new-backup"
  | "keeper-undo-token-key"
  | "other-browser-port"
  | "serve-web"
  | "other-web-port"
  | "serve-web-remote"
  | "other-remote-address"
  | "open-web-link";
