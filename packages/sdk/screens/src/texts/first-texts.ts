import { englishProblems, type Wordings } from "./english-problems.ts";

/** The texts that load with the page. */
export const firstTexts = {
  // Everywhere
  cancel: "Cancel",
  close: "Close",
  ok: "OK",
  reload: "Reload",
  opening: "Opening…",
  cannotLoad: "This could not be loaded. Check your connection, and reload the page.",
  cannotShow: "This could not be shown because of an error.",
  tryAgain: "Try again",
  update: "Update",
  newVersion: "A new version is available.",
  reloadOtherTabs:
    "This app is open in an older version too. Reload or close its other tabs and windows to continue.",

  // Forms
  confirmLosses: (button: string) => `${button} anyway`,
  conflict: (field: string) => `Several people changed the ${field} at the same time. Keep one version:`,
  noValue: "none",

  // Before a team is open
  welcome: (app: string) => `Welcome to ${app}`,
  welcomeHint: "Create a team, or open an invite link.",
  privacy: "Only its members can read its data.",
  yourName: "Your name",
  teamName: "Team name",
  createTeam: "Create team",
  invited: "You are invited",
  invitedTo: (team: string) => `You are invited to ${team}`,
  invitedBy: (name: string) => `The link says that it is from ${name}.`,
  invitedHint: (app: string) => `Join your team in ${app}.`,
  join: "Join the team",
  joinAs: (name: string) => `Join as ${name}`,
  notNow: "Not now",
  signInForLink: "Sign in to open this link",
  notInTeam: "You are not in this team",
  teamNotHere: "This team is not on this device",
  teamNotHereHint: "If you are a member, it opens when the server answers.",
  cannotOpenTeam: "This team could not be opened",
  linkToTeam: (app: string) => `The link leads to a team in ${app}.`,
  askForInvite: "To join it, ask a member for an invite.",
  goToStart: "Go to the start page",
  connecting: "Connecting…",
  fetching: "Fetching your team's data…",
  retrying: "The server does not answer. This page keeps trying.",
  waiting: "Waiting for a connection",
  haveAccount: "Already have an account?",
  signIn: "Sign in",
  signInWithPasskey: "Sign in with a passkey",
  signInWithWords: "Sign in with words",

  // The status
  openingHint: "The copy on this device is opening.",
  notSyncing: "Not syncing",
  notSyncingHint: "This device is no longer in the team. You see its last copy.",
  offline: "Offline",
  offlineHint: "You can keep working. Your changes sync when you are online again.",
  offlineUnsaved: "Offline, unsaved",
  offlineUnsavedHint: "Some changes are only on this device until you are online again.",
  saving: "Saving…",
  savingHint: "Your latest changes are on their way.",
  movingHint: "Your teams are moving to another account.",
  noAccount: "No account",
  noAccountHint: "This team still syncs, but your account has ended on this device.",
  accountUnsaved: "Account not saved",
  accountUnsavedHint: "If this browser loses its data, you lose access to your teams.",
  saved: "Saved",
  savedHint: "You can sign in on any device, and get everything back.",
  notAllSaved: "Not all saved",
  notAllSavedHint: "Signing in on another device would not bring everything back yet.",

  // The end of a team or of the account
  continue: "Continue",
  teamDeleted: (team: string) => `${team} was deleted`,
  teamDeletedHint: "An owner has deleted this team for all its members.",
  teamClosed: (team: string) => `${team} is no longer in this browser`,
  teamClosedHint: "You have left or deleted it in another tab or window.",
  signedOut: "You are signed out",
  signedOutHint: "You have signed out, or have deleted your account, in another tab or window.",
  accountDeleted: "Your account was deleted",
  accountDeletedHint: "Nobody can sign in to it any more. Start again to use another one in this browser.",
  deviceRemoved: "This device was removed from your account",
  deviceRemovedHint: "If that was a mistake, choose “Sign in again” in your account.",
  startAgain: "Start again",
  outOfTeam: "You are no longer in this team",
  leftTeam: "You have left this team",
  outOfTeamHint: "You see its last copy, and cannot change it. An admin can let you back in.",
  deleteCopy: "Delete this copy",

  // Teams
  teams: "Teams",
  yourTeams: "Your teams",
  newTeam: "New team",
  notifications: "Notifications",

  // Members
  members: "Members",
  removeMember: (name: string) => `Remove ${name || "that member"}`,
  keepChanges: (name: string) => `Keep the changes by ${name}`,

  // Invites
  invitePeople: "Invite people",

  // Saving the account
  saveAccount: "Save your account",
  saveAccountHint: "It exists only in this browser. Save it to sign in on any device.",
  saveAccountHintInSafari:
    "Safari deletes it after seven days without a visit. Save it to sign in on any device.",
  later: "Later",
  saveWithPasskey: "Save with a passkey",
  passkeyAdded: "Your passkey now signs you in.",
  useWords: "Use words",
  yourPhrase: "Your recovery phrase",

  // The account
  account: "Account",

  // Devices
  browserName: (browser: string | undefined, system: string | undefined) =>
    `${browser ?? "A browser"} on ${system ?? "a device"}`,
  installedName: (system: string | undefined) => `App on ${system ?? "a device"}`,
  addDevice: "Add a device",

  ...englishProblems,
};

export type FirstTexts = typeof firstTexts & Partial<Wordings>;
