import type { daemon } from "@lattice/proto";
import type { Paint } from "../print/paint.ts";
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";
import { shortHex } from "../print/value.ts";

export function teamLines({ teams }: daemon.Account, paint: Paint): string[] {
  const head = ["TEAM", "ID", "ROLE", "COPY"].map((label) => paint("title", label));
  const rows = teams.map((team) => [oneLine(team.name), shortHex(team.id), team.role || "-", copyText(team)]);
  return rows.length === 0 ? [] : alignRows([head, ...rows]);
}

export function accountLines(account: daemon.Account, paint: Paint): string[] {
  const { name, saved, phraseSaved, devices, teams } = account;
  const sections = {
    name: name === "" ? [] : [oneLine(name)],
    saved: [saved ? "yes: the phrase and a keeper's address bring back all teams" : "no"],
    phrase: [phraseSaved ? "written down" : "only on this device"],
    devices: devices.map(
      (device) => `${shortHex(device.peer)}  ${oneLine(device.name)}${device.self ? " (this one)" : ""}`,
    ),
    teams: teams.map((team) => `${oneLine(team.name)}: ${copyText(team)}`),
  };
  return alignRows(
    Object.entries(sections).flatMap(([label, texts]) =>
      texts.map((text, at) => [at === 0 ? paint("faint", label) : "", text]),
    ),
  );
}

function copyText({ state, saved }: daemon.AccountTeam): string {
  if (state === "missing") return "not on this device";
  if (state === "ended") return "destroyed, or this device was removed";
  return saved ? "on a keeper" : "not all on a keeper";
}
