import { table } from "./english-problems.ts";

const CLOSED = "The team is not open in this tab. Reload the page.";

/** The words for problems that are rare, or that only a dialog causes. They load when one appears. */
export const rareProblems = /* @__PURE__ */ table({
  "old-phrase-needed":
    "Enter the old phrase of this browser too. If you have lost it, choose “Continue even if data is lost”.",
  "circle-locked": "This device cannot open some entries that only a few members may read.",
  "circle-stranded": ({ data }) =>
    `Only ${data.member} can open some entries of ${data.circle || "a private chat"}. They stay unreadable while ${data.member} is out of ${data.circle || data.team}.`,
  "circles-not-moved": ({ data }) =>
    `You are in ${data.team} twice. As one member, you lose the private chats of this account, and an admin must add you to its groups again.`,
  "passkeys-not-moved":
    "Your earlier passkeys lead to the old account. Delete them once all your devices have moved.",
  "phrase-added-late": ({ data }) =>
    `In ${data.teams}, this phrase can remove only the devices that you add from now on. An older phrase still works.`,
  "team-not-moved": ({ data }) =>
    `Only your earlier account has ${data.team}, so you would stay a member. Leave it on a device that has it.`,
  "copy-incomplete":
    "This device may not have all entries and files of the team: try again when others are online. Entries that only some members can read are never copied.",
  "only-key": ({ data }) =>
    `Only this device lets you into ${data.team}. After signing out, you need a new invite.`,
  "only-owner": ({ data }) =>
    `You are the only owner of ${data.team}. Make somebody else an owner, or delete the team.`,
  "only-here": ({ advises }) =>
    advises("retry")
      ? "Some changes are only on this device. Try again when the server has them."
      : "Some changes may be only on this device.",
  "members-offline":
    "Their last changes, or people who have just joined, may be lost, because not everybody is online.",
  "would-evict": ({ data }) =>
    `This also removes ${data.members}, whom that device has invited, and their changes.`,
  "would-remove": ({ data }) => `This also removes ${data.devices}.`,
  "removes-phrase": "A recovery phrase that was made on that device is removed with it.",
  "would-undo": ({ data }) =>
    data.members
      ? `This undoes changes to the access of ${data.members} to ${data.team}. Check its members afterwards.`
      : `This undoes a move of ${data.team} to another server.`,
  "would-end-link": ({ data }) =>
    `This also ends the invite link, because ${data.cause ? data.member : "that device"} could use it. You can make a new one.`,
  "member-deleted-account": ({ data }) =>
    `${data.member} has deleted their account, and cannot come back. Invite them as a new person.`,
  "writes-unreadable": ({ data }) =>
    `Nobody can open ${data.count} of the changes by ${data.member}, which are in private chats or groups. They show if you let ${data.member} back in, and that device comes online.`,
  "would-cut": ({ data }) => `This undoes changes by ${data.member} (${data.count}).`,
  "only-there": ({ data }) => `Data that only ${data.member} has would be lost.`,
  "members-not-moved": ({ data }) => `${data.members} must open the app before the old server can go.`,
  "admin-needed": "Nobody who can let you in is online. Try again when an admin has the app open.",
  "already-member":
    "This browser has made the link, or is in the team as another person. Open the link in another browser.",
  "invite-needed": "This link works only for members. Ask for an invite.",
  "link-needed": "This link cannot bring back your team. Ask another member for a new one.",
  "join-refused": "The team does not let you in with this link. Ask an admin.",
  "join-unfinished":
    "You have joined, but the team's data has not all arrived. Reload the page when you are online.",
  "too-many-attempts": "Too many attempts have failed. Try again in ten minutes.",
  "member-behind":
    "The server lacks the team's latest changes. Try again when another member has opened the app.",
  "account-ended":
    "Your account has ended on this device. Choose “Sign out” in your account, and sign in again.",
  "account-not-deleted": "An account of yours may remain. Sign in to it, and delete it too.",
  "account-has-stranger": ({ data }) =>
    `Somebody else (${data.name}) was added to your account. Remove their device.`,
  "device-still-in-account": ({ data }) =>
    `${data.device} was removed from ${data.team}, but is still in your account. Remove it there if it is lost.`,
  "team-doubtful": ({ data }) =>
    `A removed device has added ${data.team} to your account. Leave the team if you do not know it.`,
  "team-not-left": ({ data }) => `You are still in ${data.team}. Ask an admin to remove you.`,
  "member-doubtful": ({ data }) =>
    `${data.member} got in despite a removal, or with a used link. Remove them if you do not trust them.`,
  "writes-cut": ({ data }) =>
    `Some of your changes (${data.count}) no longer count, because of a removal or a lower role.`,
  "team-deleted": ({ data, advises }) =>
    `${data.team} was deleted.${advises("leave-team") ? " You can delete your copy in your account." : ""}`,
  "team-archived": ({ data }) => `An admin has archived ${data.team}, so nobody can read or change it.`,
  "team-closed": CLOSED,
  closed: CLOSED,
  leaving: "This device is leaving the team. Stay online until the others have its changes.",
  "deletes-unconfirmed": ({ data }) =>
    `This could destroy work by ${data.members}. Try again when they have been online.`,
  "file-too-large": ({ data }) =>
    `The team has too little space left, so the server does not keep ${data.file || "some attachments"}. Use smaller files, or tell the app's support.`,
  "files-not-kept": ({ data }) =>
    `Some attachments in ${data.team} are neither on this device nor on the server. They arrive when a device that has them is online, and the team has space. Delete them only if they are lost for good.`,
  "keeper-damaged":
    "The server's copy is damaged. What is missing returns when a device that has it opens the app.",
  "keeper-restored": ({ data }) =>
    `The server was restored from a backup of ${new Date(data.fromMs).toLocaleString()}. Newer accounts, links and changes return when a device that has them opens the app.`,
  "keeper-not-told": "The server may still have its copy of the team. Ask the app's support to delete it.",
  "keeper-outdated": "The server needs an update. Tell the app's support.",
  "browser-too-old": "This browser is too old for the app. Update it, or use another one.",
  "writes-delayed": "The others see your changes late, because the clock of this device was ahead.",
  "cannot-sync": ({ text }) => `This page cannot connect. Tell the app's support: ${text}`,
  "states-differ": ({ data }) =>
    `${data.member} sees other data than you. Reload the app on both devices, or tell the app's support.`,
  "keys-missing": "Some entries cannot be read until another member is online.",
  "files-damaged": ({ data }) => `Some attachments (${data.count}) are damaged or missing on this device.`,
  "disk-full": "This device is full, so it cannot save changes. Free some space.",
});
