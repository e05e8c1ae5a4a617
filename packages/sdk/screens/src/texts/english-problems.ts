/** The words for common problems, which load with the page. `docs/reference/problems.md` of Lattice lists all codes. */
import type { Problem } from "@lattice/app";

type Code = Problem["code"];

/** One code can have several causes, and its advice shows which one. */
export type Described<Of extends Code = Code> = Extract<Problem, { code: Of }> & {
  readonly advises: (kind: string) => boolean;
};

export type Wordings = { [Of in Code]: string | ((problem: Described<Of>) => string) };

const UNCONFIRMED = "The server has not confirmed that it has all your changes. Try again when it answers.";
const OUTDATED = "Some entries need a newer version of the app. Reload the page.";
const DEAD_LINK = "This link no longer works. Ask for a new one.";

const unreachable = ({ advises }: Described) =>
  advises("stay-online")
    ? "The others get this change when the server answers again. Keep this page open."
    : "The server does not answer. Try again when you are online.";

const refused = (what: string, cause: string | undefined) =>
  `The server ${cause === "quota-full" || cause === "file-too-large" ? "has no space for" : "does not take"} all of ${what}. Tell the app's support.`;

/** Gives each entry the type that a translation needs. */
export const table = <Worded extends Code>(wordings: Pick<Wordings, Worded>): Pick<Wordings, Worded> =>
  wordings;

export const englishProblems = table({
  "phrase-unsaved": "Save your account first. Until then, it exists only in this browser.",
  "phrase-unconfirmed":
    "Your passkey is not backed up. Choose “Show my words” in your account, and save them.",
  "phrase-lost":
    "Without your words, you cannot sign in again. Choose “I have lost my passkey or words” in your account.",
  "passkey-unsupported":
    "This browser or password manager cannot keep an account in a passkey. Use the twelve words instead.",
  "passkey-cancelled": "No passkey was used. Try again, or use the twelve words.",
  "passkey-unknown":
    "The server has no account with this passkey. Choose another one, or use the twelve words.",
  "passkey-not-kept":
    "The server has not confirmed your passkey yet. Try again in a moment, or use the twelve words.",
  "passkey-not-synced": "This passkey may not work on your other devices. Keep the twelve words too.",
  "phrase-needed": ({ advises }) =>
    advises("bring-teams")
      ? "This also removes a newer phrase. If that is yours, cancel, and enter it under “I have another account”. If it is a thief's, enter the one that you use here."
      : "Confirm that it is you.",
  "phrase-wrong": ({ advises }) =>
    advises("bring-teams")
      ? "These words, or this passkey, are not for the account in this browser. If you have made them on another device, first use them under “I have another account”."
      : "These words, or this passkey, belong to another account or to an older phrase.",
  "phrase-invalid": "That is not your recovery phrase. Check each word, and their order.",
  "account-not-found":
    "The server has no account with this phrase. If the server has moved, open the app on a device that you used before.",
  "account-exists": ({ advises }) =>
    advises("delete-account")
      ? "This browser still has an account that has ended. First choose “Sign out” in your account, or bring its teams along."
      : "This browser has another account. If both are yours, you can bring its teams along.",
  "move-unfinished":
    "The move to your other account was interrupted. Choose “Finish saving” in your account.",
  "team-not-in-account": ({ data }) =>
    `Your phrase would not bring back ${data.team}. Choose “Finish saving” in your account.`,
  "devices-not-moved": ({ data }) =>
    `Still in the old account: ${data.devices}. Choose “I have another account” there, and enter the phrase that you use now.`,
  "newer-phrase": ({ data }) =>
    `${data.device} has a newer phrase. If you have it, enter it under “I have another account”. If it is a thief's, remove that device with your phrase.`,
  "members-merged": ({ data }) => `You were in ${data.team} twice, and are one member now.`,
  "two-members": ({ data }) =>
    `You are in ${data.team} twice. When none of your devices uses “${data.member}” any more, ask an admin to remove it.`,
  "keys-remain": ({ data, advises }) =>
    `An older device or phrase of yours stays in ${data.team}.${advises("ask-admin") ? " Ask an admin to remove you." : ""}`,
  "member-without-device": ({ data }) =>
    `${data.member || "A member"} has no device here, but can return with their phrase. Remove them if they have left for good.`,
  outranked: ({ data, advises }) => {
    if (advises("give-earlier-phrase"))
      return `You need your earlier phrase to change ${data.member}. If you cannot find it, ${advises("copy-store") ? "copy the team" : "use an older device, or ask a more senior admin"}.`;
    return `You may not change ${data.member}. ${advises("copy-store") ? "Nobody may, but you can copy the team." : "Use an older device, or ask a more senior admin."}`;
  },
  "account-deleted":
    "Your account was deleted. To start again, or to use another one, choose “Sign out” in your account.",
  "device-removed": "This device was removed from your account.",
  "many-devices": ({ data }) =>
    `Your account has ${data.count} devices. Remove those that you no longer use.`,
  "too-many-devices": "Your account is full. Remove an old device, on one that still works.",
  "device-retired": ({ data }) => `An unused device (${data.device}) was removed to make room for this one.`,
  "group-link-ended": ({ data }) =>
    `The invite link has ended, because ${data.member} ${data.cause === "removal" ? "was removed" : data.cause ? "has a lower role now" : "has left or lost a device"}. Make a new one.`,
  "account-without-team": "Your account is deleted 30 days after you have left your last team.",
  "team-missing": ({ data, text, advises }) => {
    if (advises("ask-readmission"))
      return `This browser has left ${data.team}. If you are still a member, sign out, and sign in again. If not, take it off your list in your account.`;
    return advises("recover-account")
      ? `${data.team} is not on this device yet. Open the app on your other device, or choose “Sign in again” in your account.`
      : text;
  },
  "role-unconfirmed": ({ data }) =>
    `Your access to ${data.team} may be outdated. Your changes may not count until another member has been online with you.`,
  "team-ended": ({ data }) =>
    `This device is out of ${data.team}, and its copy may be your last. If another device is still in, leave there.`,
  "not-in-team": ({ data }) =>
    `You were not in ${data.team} when you last signed in. Once an admin has let you back in, choose “Sign in again” in your account. Or take it off your list.`,
  "team-not-kept": ({ data, advises }) => {
    if (data.cause === "files-not-kept")
      return `Some attachments in ${data.team} are not on the server yet. This device does not have them either, so it cannot lose them.`;
    if (advises("make-link"))
      return `The server does not have ${data.team}, or does not know this device. Ask a member for a new link, or tell the app's support.`;
    if (advises("add-keeper") || advises("copy-encrypted"))
      return `No server keeps ${data.team}. Tell the app's support.`;
    return advises("retry") ? UNCONFIRMED : refused(data.team, data.cause);
  },
  "account-not-kept": ({ data, advises }) => {
    if (advises("keep-account"))
      return "The server does not have your account, or does not know this device. Tell the app's support.";
    return advises("retry") ? UNCONFIRMED : refused("your account", data.cause);
  },
  "device-still-in-team": ({ data }) => `${data.device} is still in ${data.team}. Remove it again.`,
  "only-admin": ({ data }) =>
    `If you lose this device, nobody can manage ${data.team}. Save your account, or make somebody else an admin.`,
  "admins-absent": ({ data }) =>
    `No admin of ${data.team} was seen for ${data.days} days. If none is left, copy the team.`,
  removed: ({ advises }) =>
    advises("ask-invite")
      ? "This link cannot bring you back. Ask an admin to let you back in. If that does not help, open a new link in another browser."
      : "You are no longer in this team. An admin can let you back in.",
  "awaiting-admin":
    "You were in this team before. Ask an admin to let you back in under Members, and then try again.",
  "member-asks-back": ({ data }) => `${data.member} asks to come back. You can allow that under Members.`,
  "phrase-works-again": ({ data }) =>
    `${data.member} is back in the team. If they still have their account, their devices and their recovery phrase work again.`,
  "quota-full":
    "The team's space is full, so new changes and attachments stay on this device. Tell the app's support.",
  "keeper-out-of-service":
    "The server takes no changes now, so they stay on this device. Tell the app's support.",
  "keeper-unreachable": unreachable,
  "nobody-reachable": unreachable,
  "joined-meanwhile": ({ data }) =>
    `${data.member} joined before the link stopped working. Remove them if you do not know them.`,
  "writes-missed": ({ data, advises }) =>
    `Earlier changes by ${data.member} (${data.count}) arrived too late, and do not count. ${advises("keep-private-writes") ? "They are private, and you" : "An admin"} can keep them within a week.`,
  "admission-cut": ({ data }) =>
    `${data.member} is out, because their invite no longer counts. You can let them back in under Members.`,
  "clock-wrong": "The clock of this device is wrong.",
  orphans: "Some entries belong to something that was deleted, or to each other.",
  "invalid-rows": OUTDATED,
  "old-rows": "Some entries from another version of this app do not show. Reload it, or tell an admin.",
  "update-needed": OUTDATED,
  "invite-used": DEAD_LINK,
  "invite-expired": DEAD_LINK,
  "invite-invalid": ({ data }) =>
    data.cause ? DEAD_LINK : "This link is incomplete. Copy the whole link, and open it again.",
});
