/** Compares encrypted stores with plain ones. All nodes run in this process and take turns, so the figures compare all work together. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { admit, type Store } from "@lattice/kernel";
import { CHUNK_BYTES, signerFromSeed, sizeText, utf8, type FileRef } from "@lattice/model";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import type { Node } from "@lattice/node";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { Role } from "@lattice/systemstore";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { LOOPBACK, openMember } from "./open-member.ts";

const ROUNDS = 7;
const WARM_UP_ROUNDS = 2;
const IN_FLIGHT = 64;
const VALUE = new Uint8Array(256).fill(7);
const SYNC_COUNT = Number(process.env["BENCH_SYNC_COUNT"] ?? 30_000);
const MEBIBYTES = Number(process.env["BENCH_FILE_MIB"] ?? 1024);
const PEOPLE_COUNT = 100;
const TARGET = "≥ 0.8 ×";
const { signal } = new AbortController();

export async function benchEncryption(): Promise<void> {
  for (const bench of [benchPuts, benchFirstSync, benchRemoval, benchFile]) await withScratch(bench);
}

async function benchPuts(directory: string): Promise<void> {
  await using member = await openMember(directory);
  const stores = [await createRoot(member.node, false), await createRoot(member.node, true)];
  for (const [what, count, inFlight] of [
    ["one at a time", 500, 1],
    [`${IN_FLIGHT} in flight`, 6_400, IN_FLIGHT],
  ] as const) {
    const ratios: number[] = [];
    for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      const plainMs = await timed(() => putMany(stores[0]!, { count, inFlight }));
      ratios.push(plainMs / (await timed(() => putMany(stores[1]!, { count, inFlight }))));
    }
    report(
      `durable puts, ${what}, encrypted by plain`,
      ratioText(median(ratios.slice(WARM_UP_ROUNDS))),
      TARGET,
    );
  }
}

async function benchFirstSync(directory: string): Promise<void> {
  await using host = await openMember(join(directory, "host"));
  const roots = [await createRoot(host.node, false), await createRoot(host.node, true)];
  for (const root of roots) await putMany(root, { count: SYNC_COUNT, inFlight: 256 });
  const joinMs = async (root: Store, round: number): Promise<number> => {
    await using guest = await openMember(join(directory, `guest-${round}-${roots.indexOf(root)}`));
    const ms = await timed(() => joinAsWriter(guest.node, host.node, root));
    if (guest.node.open("team").status().poisonCount > 0) throw new Error("some writes were not applied");
    return ms;
  };
  const ratios: number[] = [];
  for (let round = 0; round < 3; round++)
    ratios.push((await joinMs(roots[0]!, round)) / (await joinMs(roots[1]!, round)));
  report(
    `first sync of ${SYNC_COUNT.toLocaleString("en")} writes, encrypted by plain`,
    ratioText(median(ratios)),
    TARGET,
  );
}

async function benchRemoval(directory: string): Promise<void> {
  await using member = await openMember(directory);
  const root = await createRoot(member.node, true);
  const others = Array.from({ length: PEOPLE_COUNT - 1 }, () => signerFromSeed(randomBytes(32)).publicKey);
  await Promise.all(others.map((key) => admit(root, key, { role: "writer" })));
  await putMany(root, { count: 1, inFlight: 1 });
  const ms = await timed(async () => {
    await member.node.roles.remove(root, { member: others[0]!, force: true, signal });
    await putMany(root, { count: 1, inFlight: 1 });
  });
  report(`remove 1 of ${PEOPLE_COUNT} people, and write with a new key`, `${ms.toFixed(0)} ms`, "≤ 1,000 ms");
}

async function benchFile(directory: string): Promise<void> {
  const plainMs = await withScratch(async (scratch) => {
    await using holder = await openMember(join(scratch, "holder"));
    return await passFile(scratch, false, (node, root) => joinAsWriter(holder.node, node, root));
  });
  const dataDirectory = join(directory, "keeper");
  await using _keeper = await openKeeper({ dataDirectory, listen: LOOPBACK, browsers: false });
  const token = keeperToken({ dataDirectory, account: "bench", quotaBytes: 2 ** 32 });
  const keptMs = await passFile(directory, true, async (node, root) =>
    (await node.keepers()).add(root, { token }),
  );
  report(
    `${sizeText(MEBIBYTES * CHUNK_BYTES)} through a keeper, by plain through a member`,
    ratioText(plainMs / keptMs),
    TARGET,
  );
}

/** The time to put a file, to wait for its second copy, and to read it from there on a third node. */
async function passFile(
  directory: string,
  isEncrypted: boolean,
  addHolder: (node: Node, root: Store) => Promise<unknown>,
): Promise<number> {
  await using sender = await openMember(join(directory, "sender"));
  await using reader = await openMember(join(directory, "reader"));
  const root = await createRoot(sender.node, isEncrypted);
  await addHolder(sender.node, root);
  const { token } = await sender.node.invite(root, { role: Role.WRITER, expiresInMs: 0 });
  let file: FileRef;
  const sendMs = await timed(async () => {
    const files = await sender.node.filesToWrite(root);
    const chunk = randomBytes(CHUNK_BYTES);
    const hashes: Uint8Array[] = [];
    for (let at = 0; at < MEBIBYTES; at++) hashes.push(await files.addChunk(chunk.fill(`${at} `, 0, 16)));
    file = await files.addFile(BigInt(MEBIBYTES * CHUNK_BYTES), hashes);
    await root.state!.call("put", { key: utf8("file"), file });
    const shortfall = ({ length }: readonly unknown[]): number => Math.max(0, 2 - length);
    await sender.node.custody.wait(root, { shortfall, scope: "family", timeoutMs: HOUR_MS });
  });
  await sender.close();
  for await (const _step of reader.node.join(token));
  const { fetcher } = await reader.node.files!.of(reader.node.open("team"));
  return (
    sendMs +
    (await timed(async () => {
      for await (const _chunk of fetcher.read(file, { signal }));
    }))
  );
}

async function createRoot(node: Node, isEncrypted: boolean): Promise<Store> {
  return (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted })).store!;
}

async function joinAsWriter(guest: Node, host: Node, root: Store): Promise<void> {
  const { token } = await host.invite(root, { role: Role.WRITER, expiresInMs: 0 });
  for await (const _step of guest.join(token));
}

let keyCount = 0;

async function putMany(
  store: Store,
  { count, inFlight }: { count: number; inFlight: number },
): Promise<void> {
  let left = count;
  const put = async (): Promise<void> => {
    while (left-- > 0) await store.state!.call("put", { key: utf8(`key/${keyCount++}`), value: VALUE });
  };
  await Promise.all(Array.from({ length: inFlight }, put));
}

function ratioText(ratio: number): string {
  return `${ratio.toFixed(2)} ×`;
}
