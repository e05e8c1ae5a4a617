/** The arguments of each call of an app, of its account and of a team. See `checkCalls`. */
import type { CallRules, OptionRules } from "@lattice/model";
import type { Account } from "./account/account.ts";
import type { App, CreateOptions, NewTeamOptions } from "./app.ts";
import type { Team } from "./team.ts";

const signal = "signal?";
const force = "boolean?";
const phrase = "string?";
const dryRun = "boolean?";
const withoutPhrase = "boolean?";
const bringTeams = "boolean?";
const keepAdmitted = "boolean?";
const remember = "boolean?";
const text = "string?";
const onProgress = "function?";
const onRetry = "function?";
const since = "any?";
const keep = "array?";
const PLACE = { folder: text, database: text, device: "object?", listen: "array?" } as const;
const MEMBER = "the member: string|object";
const DEVICE = "the device: string|object";
const NAME = "the name: string";
const LINK = "the link: string";
const LISTENER = "the listener: function";

/** A name with a `token` or a `keeper` means a team on a keeper too. */
export const CREATE_RULES: OptionRules<CreateOptions & Omit<NewTeamOptions, "name">> = {
  ...PLACE,
  phrase,
  token: text,
  keeper: text,
  signal,
};

/** `create` checks its two forms itself. */
export const APP_RULES: CallRules<Omit<App, "create">> = {
  rejecting: {
    start: [{ ...PLACE, store: text, remember, name: text, phrase, onProgress, onRetry, signal }],
    resume: [{ ...PLACE, store: text, remember, invite: text, signal }],
    join: ["the invite: string", { ...PLACE, name: text, phrase, onProgress, onRetry, signal }],
    newPhrase: [{ ...PLACE, signal }],
    joinAccount: [LINK, { name: text, bringTeams, oldPhrase: phrase, phrase, force, onRetry, signal }],
    recover: [
      {
        phrase: "string",
        keeper: text,
        name: text,
        bringTeams,
        oldPhrase: phrase,
        force,
        onProgress,
        signal,
      },
    ],
  },
  throwing: { on: [PLACE], onNotice: [LISTENER] },
};

export const ACCOUNT_RULES: CallRules<Account> = {
  rejecting: {
    open: [],
    rename: [NAME],
    showPhrase: [],
    confirmPhrase: ["the phrase: string"],
    canUsePasskeys: [],
    addPasskey: [{ phrase, name: text, signal }],
    phraseFromPasskey: [{ keeper: text, ofThisAccount: "boolean?", signal }],
    newPhrase: [{ force, signal }],
    link: [{ page: text, signal }],
    linked: [LINK, { signal }],
    removeDevice: [DEVICE, { since, keep, keepAdmitted, withoutPhrase, force, phrase, dryRun, signal }],
    leave: ["the team: string|object", { withoutPhrase, force, phrase, signal }],
    save: [{ token: text, force, phrase, signal }],
    export: [{ force, signal }],
    signOut: [{ force, phrase, signal }],
    delete: [{ withoutPhrase, force, phrase, signal }],
  },
  throwing: {},
};

export const TEAM_RULES: CallRules<Team, "transaction"> = {
  rejecting: {
    unlockCircles: [{ phrase: "string", signal }],
    undo: [],
    redo: [],
    emptyTrash: [{ force, signal }],
    moveOldRows: [{ force, signal }],
    upload: ["the content: any?", { name: text, onProgress, signal }],
    notify: ["the people: any?", { title: "string", body: text, url: text, tag: text }],
    invite: [
      { role: '"reader"|"writer"|"admin"?', expiresMs: "number?", page: text, uses: "number?", signal },
    ],
    invites: [],
    uninvite: ["the invite: string|object", { dryRun, signal }],
    setPhrase: ["the phrase: string", { oldPhrase: phrase, signal }],
    setRole: [MEMBER, 'the role: "reader"|"writer"|"admin"|"owner"', { phrase, dryRun, signal }],
    remove: [MEMBER, { force, phrase, dryRun, signal }],
    readmit: [MEMBER, { role: '"reader"|"writer"|"admin"|"owner"?', signal }],
    handOver: [MEMBER, { phrase, signal }],
    rename: [NAME],
    addDevice: [{ page: text, signal }],
    removeDevice: [DEVICE, { since, keep, keepAdmitted, force, phrase, dryRun, signal }],
    keepWrites: [MEMBER],
    link: [],
    leave: [{ withoutPhrase, force, phrase, signal }],
    destroy: [],
    copy: [{ name: "string", token: text, keeper: text, phrase, acceptIncomplete: "boolean?", signal }],
    flush: [],
    confirmed: [{ signal }],
    synced: [{ wait: "boolean?", signal }],
    signOut: [{ force, phrase, signal }],
    close: [],
  },
  throwing: {
    circle: [NAME],
    circleWith: ["the people: array"],
    url: ["the path: string"],
    storeOf: ["the type: object"],
    // An outer transaction must fail with it.
    transaction: ["the transaction: function", { name: text }],
    undoScope: ["the tables: array|object"],
    activity: [{ table: text, id: text, limit: "number?" }],
    onError: [LISTENER],
    setPresence: ["the state: any?"],
    onNotice: [LISTENER],
  },
};
