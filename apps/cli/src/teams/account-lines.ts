import { equalBytes } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import type { Paint } from "../print/paint.ts";
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";

const SEE_WARNINGS = "no: see the warnings";

export function teamLines({ teams, devices }: daemon.Account, paint: Paint): string[] {
  const head = ["TEAM", "ID", "ROLE", "COPY"].map((label) => paint("title", label));
  const rows = teams.map((team) => [
    oneLine(team.name),
    shortHex(team.id),
    team.roleUnconfirmed === true ? `${team.role} (unconfirmed)` : team.role || "-",
    copyText(team, devices),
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
  const { name, saved, needsMoreThanKeeper, phraseSaved, phraseLost, devices, teams, keepers } = account;
  const copies = devices.filter(({ hasEverything }) => hasEverything);
  const despiteCopies = needsMoreThanKeeper ? SEE_WARNINGS : "no: not on a keeper";
  const unsaved = copies.length > 0 ? despiteCopies : "no";
  const phrase = phraseSaved ? "written down" : "only on this device";
  return {
    name: name === "" ? [] : [oneLine(name)],
    saved: [saved ? "yes: the phrase and a keeper's address bring back all teams" : unsaved],
    copies: copies.length === 0 ? [] : [`everything is also on ${namesOf(copies, devices)}`],
    phrase: [phraseLost ? "lost" : phrase],
    keepers: keepers.map(oneLine),
    devices: devices.map(
      (device) => `${shortHex(device.peer)}  ${oneLine(device.name)}${device.self ? " (this one)" : ""}`,
    ),
    teams: teams.map((team) => `${oneLine(team.name)}: ${copyText(team, devices)}`),
  };
}

/** What a person at a terminal reads instead: one verdict with its consequence, and what each new word means. */
function explainedSections(account: daemon.Account): Sections {
  const { saved, phraseSaved, keepers } = account;
  return {
    ...(!saved && { saved: explainUnsaved(account), copies: [] }),
    ...(!phraseSaved && { phrase: ["not written down (twelve words that open your account)"] }),
    ...(keepers.length === 0 && { keepers: ["none (a keeper is a server that holds an encrypted copy)"] }),
  };
}

function explainUnsaved({ needsMoreThanKeeper, devices }: daemon.Account): string[] {
  const copies = devices.filter(({ hasEverything }) => hasEverything);
  if (copies.length === 0) return ["no: if you lose this device, you may lose data"];
  if (needsMoreThanKeeper) return [SEE_WARNINGS];
  return [
    `on your devices: everything is also on ${namesOf(copies, devices)}`,
    'to survive the loss of all of them, run "account backup DIR" now and then',
  ];
}

function copyText(
  { state, saved, copies }: daemon.AccountTeam,
  devices: readonly daemon.AccountDevice[],
): string {
  if (state === "missing") return "not on this device";
  if (state === "ended") return "destroyed, or this device was removed";
  if (saved) return "on a keeper";
  const holders = devices.filter(({ peer }) => copies.some((each) => equalBytes(each, peer)));
  if (holders.length > 0) return `also on ${namesOf(holders, devices)}`;
  return devices.length > 1 ? "not all on a keeper or another device" : "not all on a keeper";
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
