/** What the messages of many other chats add to reading one chat. All chats include the owner, who writes everything. */
import assert from "node:assert/strict";
import { join } from "node:path";
import type { Store } from "@lattice/kernel";
import { signerFromSeed, utf8 } from "@lattice/model";
import { rows, rowsV1, type RowsClient } from "@lattice/rows";
import { openTableName } from "@lattice/rows/circles";
import type { Runtime } from "@lattice/runtime";
import { LargeTeam } from "../mesh/large-team.ts";
import { median, report } from "../report.ts";
import { openMember } from "./open-member.ts";
import { processorMs } from "./processor-ms.ts";

/** With the owner, the pairs of these people give enough chats. */
const PERSON_COUNT = 46;
const OTHER_CHAT_COUNT = 999;
const OTHER_MESSAGE_COUNT = 100_000;
const OWN_MESSAGE_COUNT = 100;
const SHOWN_COUNT = 50;
const START_COUNT = 5;
const WARM_READ_COUNT = 30;

interface Chat {
  readonly directory: string;
  readonly table: string;
}

interface Times {
  readonly firstMs: number;
  readonly warmMs: number;
}

interface Others {
  readonly chatCount: number;
  readonly messageCount: number;
}

const CASES: readonly Others[] = [
  { chatCount: 0, messageCount: 0 },
  { chatCount: OTHER_CHAT_COUNT, messageCount: OTHER_CHAT_COUNT },
  { chatCount: OTHER_CHAT_COUNT, messageCount: OTHER_MESSAGE_COUNT },
];

export async function benchMessages(directory: string): Promise<void> {
  const chats: Chat[] = [];
  for (const [at, others] of CASES.entries()) chats.push(await createChat(join(directory, `${at}`), others));
  const timesByCase = chats.map((): Times[] => []);
  for (let round = 0; round < START_COUNT; round++)
    for (const [at, chat] of chats.entries()) timesByCase[at]!.push(await measure(chat));

  const large = OTHER_MESSAGE_COUNT.toLocaleString("en");
  console.log(
    `The last ${SHOWN_COUNT} messages of a chat: alone, beside ${OTHER_CHAT_COUNT} short chats, and with ${large} messages in those`,
  );
  for (const [what, field] of [
    ["processor time, warm", "warmMs"],
    ["processor time, right after a start", "firstMs"],
  ] as const) {
    const medians = timesByCase.map((all) => median(all.map((times) => times[field])));
    const ratio = medians[2]! / medians[1]!;
    const listed = medians.map((ms) => ms.toFixed(1)).join(", ");
    report(`  ${what}`, `${listed} ms: ${ratio.toFixed(1)} × for their size`, "1 ×");
  }
}

async function createChat(directory: string, { chatCount, messageCount }: Others): Promise<Chat> {
  await using owner = await openMember(directory);
  const { node } = owner;
  const entry = await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true });
  const root = entry.store!;
  const team = await LargeTeam.fill(root, { deviceCount: 2 * PERSON_COUNT, devicesEach: 2 });
  await root.state!.call("put", { key: utf8("key"), value: utf8("value") });
  await node.createStore({ name: "tables", type: rows.type, parent: root });

  const me = root.system.personOf(root.author);
  const people = team.firstSeeds.map((seed) => root.system.personOf(signerFromSeed(seed).publicKey));
  const lists = people.flatMap((first, at) => people.slice(at + 1).map((second) => [me, first, second]));
  const [table, ...others] = lists
    .slice(0, chatCount + 1)
    .map((list) => openTableName({ address: { people: list }, name: "messages", plainFields: [] }));
  assert.equal(others.length, chatCount);

  await post(owner, table!, OWN_MESSAGE_COUNT);
  const countUpTo = (at: number): number => Math.floor((at * messageCount) / chatCount);
  for (const [at, other] of others.entries()) await post(owner, other, countUpTo(at + 1) - countUpTo(at));
  return { directory, table: table! };
}

async function post(owner: Runtime, table: string, count: number): Promise<void> {
  const changes = Array.from({ length: count }, (_, at) => {
    const fields = JSON.stringify({ text: `This is message number ${at} of the chat.` });
    return rowsV1.Change.create({ kind: rowsV1.Change_Kind.INSERT, table, id: `m${at}`, fields });
  });
  await tablesOf(owner).methods.write({ changes });
}

async function measure({ directory, table }: Chat): Promise<Times> {
  await using owner = await openMember(directory);
  const firstMs = await processorMs(() => readLatest(owner, table));
  const allMs = await processorMs(async () => {
    for (let read = 0; read < WARM_READ_COUNT; read++) await readLatest(owner, table);
  });
  return { firstMs, warmMs: allMs / WARM_READ_COUNT };
}

async function readLatest(owner: Runtime, table: string): Promise<void> {
  const queries = [{ table, orderBy: ["-$created"], limit: SHOWN_COUNT }];
  let count = 0;
  for await (const { results, position } of tablesOf(owner).methods.follow({ tables: [table], queries })) {
    for (const result of results) count += result.rows.length;
    if (position.length > 0) break;
  }
  assert.equal(count, SHOWN_COUNT);
}

function tablesOf({ node }: Runtime): Store<RowsClient> {
  return node.open("tables") as Store<RowsClient>;
}
