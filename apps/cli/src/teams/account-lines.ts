import { equalBytes } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import type { Paint } from "../print/paint.ts";
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";

const NAMED_MEMBERS_MAX = 3;

export function teamLines({ teams, unlistedTeams, devices }: daemon.Account, paint: Paint): string[] {
  const head = ["TEAM", "ID", "ROLE", "COPY"].map((label) => paint("title", label));
  const rows = [...teams, ...unlistedTeams].map((team) => [
    oneLine(team.name),
    shortHex(team.id),
    team.roleUnconfirmed === true ? `${team.role} (unconfirmed)` : team.role || "-",
    copyText(team, devices) + (unlistedTeams.includes(team) ? "; not in your account" : ""),
  ]);
  return rows.length === 0 ? [] : alignRows([head, ...rows]);
}

/** The labels of the status, in order, each with its lines. */
type Sections = Readonly<Record<string, readonly string[]>>;

export function accountLines(
  account: daemon.Account,
  { paint, isExplained }: { readonly paint: Paint; readonly isExplained: boolean },
): string[] {
  const sections = { ...sectionsOf(account), ...(isExplained && explainedSections(account)) };
  return alignRows(
    Object.entries(sections).flatMap(([label, texts]) =>
      texts.map((text, at) => [at === 0 ? paint("faint", label) : "", text]),
    ),
  );
}

function sectionsOf(account: daemon.Account): Sections {
  const { name, phraseSaved, phraseLost, devices, teams, keepers } = account;
  const phrase = phraseSaved ? "written down" : "only on this device";
  const teamLine = (team: daemon.AccountTeam): string => `${oneLine(team.name)}: ${copyText(team, devices)}`;
  return {
    name: name === "" ? [] : [oneLine(name)],
    saved: savedLines(account),
    phrase: [phraseLost ? "lost" : phrase],
    keepers: keepers.map(oneLine),
    devices: devices.map(
      (device) => `${shortHex(device.peer)}  ${oneLine(device.name)}${device.self ? " (this one)" : ""}`,
    ),
    teams: teams.filter(({ plain }) => plain !== true).map(teamLine),
    plain: teams.filter(({ plain }) => plain === true).map(teamLine),
    unlisted: account.unlistedTeams.map(teamLine),
  };
}

/** A person at a terminal also reads the consequence of a "no", and what each new word means. */
function explainedSections(account: daemon.Account): Sections {
  const { saved, phraseSaved, keepers } = account;
  return {
    ...(!saved && !hasCopies(account) && { saved: ["no: if you lose this device, you may lose data"] }),
    ...(!phraseSaved && { phrase: ["not written down (twelve words that open your account)"] }),
    ...(keepers.length === 0 && { keepers: ["none (a keeper is a server that holds an encrypted copy)"] }),
  };
}

/** Answers two questions: whether the data survives the loss of this device, and whether it survives the loss of all. */
function savedLines(account: daemon.Account): string[] {
  const { saved, needsMoreThanKeeper, devices } = account;
  if (saved) return ["yes: the phrase and a keeper's address bring back all teams"];
  if (!hasCopies(account)) return ["no"];
  const complete = devices.filter(({ hasEverything }) => hasEverything);
  return [
    complete.length > 0
      ? `on your devices: everything is also on ${namesOf(complete, devices)}`
      : "on other devices: each team has a full copy elsewhere",
    needsMoreThanKeeper
      ? "the phrase alone would not bring everything back: see the warnings"
      : 'the phrase alone would not bring everything back: run "account backup DIR" now and then',
  ];
}

/** Whether each team has a complete copy apart from this device. */
export function hasCopies({ state, devices, teams, unlistedTeams }: daemon.Account): boolean {
  if (devices.some(({ hasEverything }) => hasEverything)) return true;
  const live = [...teams, ...unlistedTeams].filter(
    (team) => team.state !== "ended" || team.stranded === true,
  );
  const isOnDevice = (team: daemon.AccountTeam): boolean => team.copies.length + team.memberCopies.length > 0;
  return state === "active" && live.some(isOnDevice) && live.every((team) => team.saved || isOnDevice(team));
}

function copyText(
  { state, saved, plain, stranded, copies, memberCopies }: daemon.AccountTeam,
  devices: readonly daemon.AccountDevice[],
): string {
  if (state === "missing") return "not on this device";
  if (stranded === true) return "this device is out or leaving, and may have the only copy of some data";
  if (state === "ended") return "destroyed, or this device is no longer in it";
  if (saved) return "on a keeper";
  const own = devices.filter(({ peer }) => copies.some((each) => equalBytes(each, peer)));
  const named = memberCopies.slice(0, NAMED_MEMBERS_MAX).map(oneLine);
  const holders = [namesOf(own, devices), ...named].filter((text) => text !== "").join(", ");
  const moreCount = memberCopies.length - named.length;
  if (holders !== "") return `also on ${holders}${moreCount > 0 ? ` and ${moreCount} more` : ""}`;
  if (plain === true) return "not all on another device";
  return "not all on a keeper or another device";
}

function namesOf(some: readonly daemon.AccountDevice[], all: readonly daemon.AccountDevice[]): string {
  return some
    .map(
      (device) => `${oneLine(device.name)}${hasNamesake(device, all) ? ` (${shortHex(device.peer)})` : ""}`,
    )
    .join(", ");
}

export function hasNamesake(device: daemon.AccountDevice, all: readonly daemon.AccountDevice[]): boolean {
  return all.some((other) => other !== device && other.name === device.name);
}
