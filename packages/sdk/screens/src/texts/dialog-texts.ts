/** The texts that load with the first dialog, so that the app starts sooner. */
export const dialogTexts = {
  // Everywhere
  copy: "Copy",
  copied: "Copied",
  download: "Download",
  remove: "Remove",
  loading: "Loading",
  or: "or",
  time: (ms: number) => new Date(ms).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" }),
  qrCode: (label: string) => `${label} as a QR code`,

  // Forms
  force: "Continue even if data is lost",
  bringTeams: "Both accounts are mine. All devices of the other one get my teams.",
  withoutPhrase: "I have lost it",
  phrase: "Recovery phrase",
  phraseOfJoined: "Phrase of the account that you join",
  oldPhrase: "Old phrase of this browser",
  phraseHint: "Twelve words, with spaces between them",
  phraseFromPasskey: "Taken from your passkey",
  usePasskey: "Use a passkey",

  // Before a team is open
  signInHint:
    "Enter your recovery phrase. Or open your account on another device, and choose “Add a device”.",
  signInWithNothing:
    "Without any device, passkey or words, you need new invites. You then join as a new person, without your private data and your rights as an author.",
  linkQuestion: "Add this device to your account?",
  linkWarning:
    "Have you just chosen “Add a device” yourself? If somebody else has sent you this link, cancel.",
  addThisDevice: "Add this device",

  // The status
  inThisBrowser: "In this browser",
  offlineCopy: "Offline copy",
  copyIsKept: "The browser has promised to keep it.",
  copyMayGo: "The browser may delete it to free space.",
  keepCopy: "Keep it",
  keepRefused: "The browser has refused. Most agree once the app is installed.",
  installApp: "Install the app",
  installHint: "It gets its own icon and window.",
  install: "Install",
  safariDeletes: "Safari deletes it after seven days without a visit",
  safariAdvice:
    "To prevent that, choose Share, then “Add to Home Screen” or “Add to Dock”. The installed app starts empty, so save your account first, and sign in there.",

  // Teams
  copyTeam: "Copy the team",
  copyTeamHint: "You own the copy, and invite the others again. This team stays as it is.",
  nameOfCopy: "Name of the copy",
  makeCopy: "Make a copy",
  leaveTeam: "Leave the team",
  leaveQuestion: (team: string) => `Leave ${team}?`,
  leaveHint:
    "All your devices leave it. Your name and your entries stay in the team, and only an admin can let you back in.",
  deleteTeam: "Delete the team",
  deleteTeamQuestion: (team: string) => `Delete ${team}?`,
  deleteTeamHint: "The team ends for all its members. You cannot undo this.",
  deleteForAll: "Delete for everybody",

  // Notifications
  pushOffer: "Get notifications",
  pushOfferHint: (team: string) => `Hear from ${team} while this app is closed.`,
  turnOn: "Turn on",
  turnOff: "Turn off",
  /** The keeper can read this text. It shows in place of a notice that the device cannot open. */
  pushFallback: "You have a new notification",
  pushIsOff: (team: string) => `Notifications are off for ${team} on this device.`,
  pushIsOn: (team: string) =>
    `Notifications are on for ${team} on this device, also while the app is closed.`,
  pushIsPending: "Notifications start when this device reaches the server.",
  pushPrivacy: "No server can read their text.",
  pushOnlyWhileOpen: "While the app is open, notifications still show in it.",
  pushDropped: (count: number) =>
    `The server has dropped ${count} of your notifications, because too many were sent.`,
  pushUnsupported: "This browser cannot show notifications while the app is closed.",
  pushNeedsInstall:
    "On an iPhone or iPad, choose Share, then “Add to Home Screen”. That app starts empty, so save your account first. Then sign in there, and turn notifications on.",
  pushNoWorker: "This version of the app cannot show notifications while it is closed.",
  pushDenied: "Notifications are blocked for this app. Allow them in the settings of your browser or device.",
  pushNotAllowed: "The browser has not allowed notifications. Try again, and choose “Allow”.",
  pushNoKeeper: "This team has no server that could send notifications.",
  pushKeeperOff: "This team's server is not set up to send notifications.",
  pushServiceNotAllowed: "This team's server does not send notifications to this browser. Try another one.",

  // Members
  membersOf: (team: string) => `In ${team}`,
  you: (name: string) => `${name} (you)`,
  role: "Role",
  reader: "Reader",
  readerHint: "Sees everything",
  writer: "Writer",
  writerHint: "Also makes changes",
  admin: "Admin",
  adminHint: "Also invites and removes people",
  owner: "Owner",
  ownerHint: "Can also delete the team",
  changeRole: "Change role",
  removeFromTeam: "Remove from the team",
  removeQuestion: (name: string) => `Remove ${name}?`,
  removeMemberHint:
    "They get no new changes, but keep what they have. Their entries stay, and the team's invite links end.",
  withoutDevice: "Without a device",
  withoutDeviceHint:
    "Their recovery phrase still works. Anyone who has it can enter the team, with that person's role.",
  formerMembers: "No longer in the team",
  hasDeletedAccount: "Has deleted their account",
  readmit: "Let back in",
  readmitQuestion: (name: string) => `Let ${name} back in?`,
  readmitHint:
    "This works only if they still have their account. If they have deleted it since, invite them as a new person.",

  // Invites
  onlyAdminsInvite: "Only admins and owners can invite people. Ask one of them for a link.",
  inviteLink: "Invite link",
  inviteLinkHint: (uses: number) =>
    `It admits ${uses} people for a week, or until somebody leaves or is removed.`,
  openLinks: "Open links",
  linkUses: (used: number, uses: number) => `Used by ${used} of ${uses}`,
  linkEnds: (time: string) => `Ends ${time}`,
  withdraw: "Withdraw",
  withdrawQuestion: "Withdraw this link?",
  withdrawHint: "Nobody else can join with it. People who have joined stay.",
  withdrawLink: "Withdraw the link",

  // Saving the account
  wordsHint: (host: string) =>
    `These words sign you in to ${host}. Keep them away from this device. Anyone who has them can act as you.`,
  wordsCopied: "Copied.",
  wordsFileName: (app: string) => `${app}-recovery-phrase.txt`,
  wordsFileTitle: (origin: string) => `Recovery phrase for ${origin}`,
  print: "Print",
  wordsKept: "I have saved them",
  showWordsAgain: "Show them again",
  checkWords: "Check the words",
  checkWordsHint: "Enter the words from your copy. This device does not keep them.",
  wordsConfirmed: "Your words now sign you in.",

  // The account
  noName: "No name yet",
  changeName: "Change your name",
  saveName: "Save name",
  moving: "Moving your teams",
  movingWarning: "Moving your teams. Keep this page open.",
  signingIn: "Signing in",
  addPasskey: "Add a passkey",
  passkeyCount: (count: number) => `You have added ${count}`,
  addPasskeyHint: "A passkey signs you in with your fingerprint, face or PIN. First confirm that it is you.",
  showWords: "Show my words",
  showWordsHint:
    "Your passkey holds twelve words, which also sign you in without it. Make sure that nobody sees your screen.",
  haveWords: "I have my words",
  lostPhrase: "I have lost my passkey or words",
  lostPhraseQuestion: "Lost your passkey or words?",
  tryPasskey: "Try your passkey first. If it still works, you need no new phrase.",
  newPhrase: "Make a new phrase",
  newPhraseHint:
    "You keep your teams, and save your account again with a new passkey or new words. If you can, do this on your oldest device.",
  otherAccount: "I have another account",
  otherAccountHint: "Move this browser and its teams into your other account.",
  otherPhrase: "Phrase of your other account",
  moveThere: "Move there",
  finishSaving: "Finish saving",
  signInAgain: "Sign in again",
  noLongerIn: (team: string) => `I am no longer in ${team}`,
  noLongerInHint: "All your devices leave the team, and this copy is deleted. It may be your last.",
  leaveAndDelete: "Leave and delete my copy",
  downloadData: "Download my data",
  downloadDataHint: "You get a ZIP file with the entries and attachments of all your teams.",
  dataFileName: "my-data.zip",
  signOut: "Sign out",
  signOutQuestion: "Sign out?",
  signOutHint:
    "This deletes your data from this browser. To return, you need your passkey, your words or another device.",
  signOutOfDeletedHint: "This deletes your data from this browser. You cannot undo this.",
  deleteAccount: "Delete my account",
  deleteAccountQuestion: "Delete your account?",
  deleteAccountHint:
    "You leave all teams on all your devices. Teams without other members are deleted. You cannot undo this.",
  entriesStay: "Your name and your entries stay in the other teams.",
  entriesStayHint: "Change or delete them first, if you want them gone.",

  // Devices
  devices: "Devices",
  yourDevices: "Your devices",
  thisDevice: "This device",
  deviceAdded: (time: string) => `Added ${time}`,
  removeDevice: "Remove device",
  removeDeviceHint: "It loses access to your account and all your teams. The data that it has stays on it.",
  removeAgain: (device: string) => `Remove ${device} again`,
  stolen: "It was stolen",
  stolenSince: "Undo its changes since",
  stolenHint: "This also removes the devices that it has added.",
  keepInvited: "Keep the people whom it has invited since then",
  addDeviceHint: "A link signs in your other device, without a passkey or words.",
  createLink: "Create a link",
  deviceLink: "Device link",
  deviceLinkHint: "Open it on your other device within ten minutes, and show it to nobody else.",
  deviceIsDone: (device: string) => `Done: ${device} has all your teams.`,
  deviceIsFetching: (device: string) =>
    `${device} is added. Keep this page open until it has all your teams.`,
};
