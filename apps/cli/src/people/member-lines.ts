/** Formats the members of a store, with the devices of each person together. */
import { counted, toHex } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { renderReply, type RenderOptions } from "../print/reply.ts";
import { alignRows } from "../print/table.ts";
import { escapeText } from "../print/text.ts";
import { formatTime } from "../print/value.ts";
import type { MessageType } from "../fields/message.ts";

type Member = Pick<daemon.Peer, "peer" | "name" | "person" | "sinceMs"> & { readonly self?: boolean };

const REPLY = daemon.ListPeersReply as unknown as MessageType;

/** Returns the rows of each person's devices, as the node groups them. */
export function byPerson<Row extends Member>(
  members: readonly Row[],
  people: readonly daemon.StorePerson[],
): Row[][] {
  const rows = new Map(members.map((row) => [toHex(row.peer), row]));
  return people
    .map(({ devices, formerDevices }) =>
      [...devices, ...formerDevices].flatMap((key) => rows.get(toHex(key)) ?? []),
    )
    .filter((devices) => devices.length > 0);
}

/** A person with one device takes one row. Several devices are branches below a line with the person's name. */
export function memberLines(
  field: "peers" | "former",
  people: readonly (readonly Member[])[],
  options: RenderOptions,
): string[] {
  const rows = people.flatMap((devices) =>
    devices.map(({ person, ...row }, at) => {
      const branch = `${at + 1 < devices.length ? "├─" : "└─"} ${person?.device ?? ""}`;
      return devices.length === 1 ? row : { ...row, name: branch };
    }),
  );
  const [head, ...body] = renderReply(REPLY, { ...REPLY.create(), [field]: rows }, options).lines;
  if (head === undefined) return [];
  const indent = " ".repeat(keyText(people[0]![0]!.peer, options).length + 2);
  const lines = people.flatMap((devices) => {
    const { peer, person } = devices[0]!;
    const name = escapeText(person?.name ?? "") || shortHex(person?.id ?? peer);
    const title = devices.length === 1 ? [] : [`${indent}${name}, ${counted(devices.length, "device")}`];
    const marked = (line: string, at: number): string => {
      const mark = field === "peers" ? removalMark(devices[at]!) : "";
      return mark === "" ? line : `${line}  ${mark}`;
    };
    return [...title, ...body.splice(0, devices.length).map(marked)];
  });
  return [head, ...lines];
}

export function phraseLines(phrases: readonly daemon.Phrase[], options: RenderOptions): string[] {
  return alignRows(
    phrases.map(({ key, name, person, role, sinceMs, other }) => [
      keyText(key, options),
      escapeText(name) || shortHex(person),
      role,
      formatTime(sinceMs, "ms"),
      other === true ? "(not the phrase of this device)" : "",
    ]),
  );
}

function keyText(key: Uint8Array, { verbose }: RenderOptions): string {
  return verbose ? toHex(key) : shortHex(key);
}

/** Says what it takes to remove another device of this node's person. Empty if this device can do that. */
function removalMark({ self, person }: Member): string {
  if (self === true || person?.own !== true || person.removable) return "";
  return person.hasPhrase && person.outranksPhrase !== true
    ? "(removing it needs the phrase)"
    : "(this device cannot remove it)";
}
