/** The arguments of each call of a handle, and the options of a device's calls. See `checkCalls`. */
import type { CallRules } from "@lattice/model/check-arguments";
import type { Device, StoreHandle } from "../device.ts";

const signal = "signal?";
const force = "boolean?";
const dryRun = "boolean?";
const phrase = "string?";
const window = "any?";
const type = "any?";
const MEMBER = "the member: string";
const NAME = "the name: string";
const TIME = "the time: any?";

export const HANDLE_RULES: CallRules<StoreHandle<unknown>> = {
  rejecting: {
    restore: [TIME, { prefix: "string|object?", dryRun, signal }],
    status: [{ signal }],
    confirmed: [{ signal }],
    synced: [{ wait: "boolean?", withoutFiles: "boolean?", signal }],
    firstSync: [],
    fileHolders: ["the files: array", { signal }],
    uploadFile: ["the content: any?", { onProgress: "function?", signal }],
    downloadFile: ["the file: any?", { onProgress: "function?", signal }],
    freeFiles: [{ signal }],
    children: [{ signal }],
    dataChild: [{ signal }],
    child: ["the name of a child store: string", { type, create: "boolean?", window, signal }],
    createChild: ["the name of a child store: string", { type, window, signal }],
    prune: [{ force, from: "string?", replace: "string?", signal }],
    erase: [{ force, signal }],
    members: [{ signal }],
    people: [{ signal }],
    invite: [
      { role: '"reader"|"writer"|"admin"?', expiresMs: "number?", page: "string?", uses: "number?", signal },
    ],
    invites: [{ signal }],
    uninvite: ["the id of the invite: string", { dryRun, signal }],
    setPhrase: ["the phrase: string", { oldPhrase: phrase, signal }],
    setRole: [MEMBER, 'the role: "reader"|"writer"|"admin"|"owner"', { phrase, dryRun, signal }],
    remove: [MEMBER, { force, phrase, dryRun, signal }],
    handOver: [MEMBER, { phrase, signal }],
    rename: [NAME, { signal }],
    renamePerson: [NAME, { signal }],
    addDevice: [{ page: "string?", signal }],
    removeDevice: [
      "the device: string",
      { since: "any?", keep: "array?", keepAdmitted: "boolean?", force, phrase, dryRun, signal },
    ],
    keepWrites: [MEMBER, { signal }],
    link: [{ signal }],
    upgrade: [{ acceptChanges: "boolean?", signal }],
    keepers: [{ signal }],
    addKeeper: [{ token: "string?", keeper: "string?", signal }],
    removeKeeper: ["the keeper: string", { force, dryRun, signal }],
    leave: [{ person: "boolean?", force, phrase, signal }],
    forget: [{ force }],
    close: [],
  },
  throwing: {
    at: [TIME],
    watchStatus: [{ signal }],
    watchHoldings: [{ signal }],
    watchMembers: [{ signal }],
    watchNotices: [{ cursor: "object?", signal }],
    watchCircles: [{ signal }],
    renewKeepersWith: ["the source of tokens: function"],
  },
};

/** `creationOf` checks the two forms of `create`. Only `@lattice/app` calls `share`. */
export const DEVICE_RULES: CallRules<Omit<Device, "create" | "share">> = {
  rejecting: {
    open: ["the name or id of the store: string?", { type, signal }],
    join: [
      "the invite: string",
      { type, name: "string?", phrase, onProgress: "function?", isForAccount: "boolean?", signal },
    ],
    newPhrase: [{ signal }],
    signOut: [{ force, store: "string?", phrase, signal }],
  },
  throwing: {},
};
