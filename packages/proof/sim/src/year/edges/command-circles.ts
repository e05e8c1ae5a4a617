/** The circles of a node's API. Its caller learns how to open one from the holders of its keys. */
import type { Problem } from "@lattice/app";
import { equalBytes, fromHex, LatticeError, type PubKey } from "@lattice/model";
import type { Node } from "@lattice/node";
import { rowsV1, type RowsClient } from "@lattice/rows";
import { openTableName } from "@lattice/rows/circles";
import type { Methods } from "@lattice/store";
import type { daemon } from "@lattice/proto";
import { circleIdOf, type CircleAddress } from "@lattice/store/internal/circles";
import type { CircleEdge, CircleRef, ShownCircle, WayIn } from "./circle-edge.ts";

interface Api {
  readonly call: (name: string, request: object) => Promise<Problem[]>;
  readonly rowsOf: (team: string) => Methods<RowsClient>;
  readonly listCircles: (team: string) => Promise<readonly daemon.Circle[]>;
}

export function commandCircles(node: Node, { call, rowsOf, listCircles }: Api): CircleEdge {
  const addressOf = (team: string, ref: CircleRef): { name: string } | { people: PubKey[] } => {
    if ("name" in ref) return ref;
    const { system } = node.open(team);
    return { people: ref.keys.map((key) => system.personOf(fromHex(key) as PubKey)) };
  };
  return {
    setPerson: (store, { member: person, ...change }) =>
      call("setCirclePerson", { store, person, ...change }),
    async insert(team, ref, text) {
      const row = { table: tableOf(addressOf(team, ref)), id: text, fields: JSON.stringify({ text }) };
      await rowsOf(team).write({ changes: [{ ...row, kind: rowsV1.Change_Kind.INSERT }] });
    },
    clear: async (team, ref) => await rowsOf(team).clearCircle({ circle: addressOf(team, ref) }),
    unlock: (store, phrase) => call("unlockCircles", { store, phrase }),
    async show(team, ref) {
      const { system } = node.open(team);
      const address = addressOf(team, ref);
      const { results } = await firstOf(rowsOf(team).follow({ queries: [{ table: tableOf(address) }] }));
      const rows = results.flatMap((result) => result.rows);
      const { state, holders } = await firstOf(rowsOf(team).followAccess({ circle: address }));
      const listed = (await listCircles(team)).find(({ id }) => equalBytes(id, circleIdOf(address)));
      const present = listed?.people.filter(({ isPresent }) => isPresent) ?? [];
      return {
        texts: rows.map(({ fields }) => (JSON.parse(fields) as { text: string }).text),
        people: present.map(({ person }) => system.personName(person as PubKey)),
        state: state as ShownCircle["state"],
        wayIn: wayInOf(holders, system.personOf(node.self)),
      };
    },
  };
}

function tableOf(address: CircleAddress): string {
  return openTableName({ address, name: "messages", plainFields: [] });
}

function wayInOf(holders: readonly rowsV1.KeyHolder[], me: PubKey): WayIn | undefined {
  const inside = holders.filter(({ isInside }) => isInside);
  if (inside.some(({ isPhrase, person }) => isPhrase && equalBytes(person, me))) return "own phrase";
  if (inside.some(({ isPhrase }) => !isPhrase)) return "wait";
  if (inside.length > 0) return "their phrase";
  return holders.length > 0 ? "add again" : undefined;
}

async function firstOf<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new LatticeError("unavailable", "the stream has ended before its first event");
}
