/** A chat on devices with accounts, and a keeper, in simulated time. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { onTestFinished } from "vitest";
import { z } from "zod";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { defineApp, ref, storedAs, table, type Role, type Team } from "../../src/index.ts";
import { settleReads } from "../../src/open-teams.ts";

export const tables = {
  rooms: table({}),
  messages: table({ room: storedAs("channel", z.string().default("hall")), text: z.string().default("") }),
  pins: table({ room: ref("rooms", { onDelete: "cascade" }) }),
};
export type Chat = Team<{ tables: typeof tables }>;

export async function chatScene() {
  const mesh = new Mesh({ types: [rows, kvstore] });
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  const keeper = mesh.keeper();
  const runningKeeper = keeper.start();
  const defined = defineApp({ tables, account: { keeper: keeper.address() } });

  async function start(name: string) {
    const node = await mesh.node(name);
    await node.setName(name);
    const running = { node, close: async () => undefined };
    const device = new LocalDevice({ start: async () => running, erase: () => undefined });
    const app = defined.on({ device });
    const savePhrase = async (): Promise<string> => {
      const phrase = (await app.account.showPhrase())!;
      await app.account.confirmPhrase(phrase);
      return phrase;
    };
    /** Resolves when the keeper has this device's private tables, and the device has those of the keeper. */
    const syncAccount = async (): Promise<void> => {
      const own = (await app.account.open())!;
      await own.confirmed();
      await own.synced();
      await own.close();
    };
    return { app, node, device, savePhrase, syncAccount };
  }

  const owner = await start("ann");
  const ann = { ...owner, team: await owner.app.create({ name: "club", token: keeper.token() }) };
  async function join(name: string, role: Exclude<Role, "owner"> = "writer") {
    const member = await start(name);
    return { ...member, team: await member.app.join(await ann.team.invite({ role })) };
  }
  return { mesh, keeper, runningKeeper, start, join, ann };
}

/** Writes messages, whose ids are the room and a number, as in `hall1`. Resolves when they are on disk. */
export async function write(team: Chat, ...ids: string[]): Promise<void> {
  for (const id of ids) await team.tables.messages.insert({ id, room: id.replace(/\d+$/, "") });
}

/** Resolves when the readers have all that the writer has, and their live values show it. */
export async function deliver(writer: Chat, ...readers: Chat[]): Promise<void> {
  await writer.confirmed();
  for (const reader of readers) {
    await reader.synced();
    await settleReads(reader);
  }
}

export async function unreadIds(team: Chat): Promise<string[]> {
  const { has, total } = await team.tables.messages.unread({ by: "room" }).ready();
  const ids = (await team.tables.messages.list({ orderBy: "id" })).filter(has).map(({ id }) => id);
  return ids.length === total ? ids : [...ids, `but the total is ${total}`];
}

export async function pagesOf<Page>(changes: AsyncIterable<Page>): Promise<Page[]> {
  const pages: Page[] = [];
  for await (const page of changes) pages.push(page);
  return pages;
}
