/**
 * Demonstrates a cluster of three processes: they elect a leader, take writes, survive the kill of the leader
 * during writes, and end with equal states once it is back. Run it with `pnpm example:cluster`.
 */
import { scratchDirectory } from "./demo-node.ts";
import { ClusterNode, ClusterShell, freeSeats } from "./cluster-node.ts";

interface MemberStatus {
  readonly name: string;
  readonly role?: string;
  readonly applied?: number;
  readonly hash?: string;
}

const WRITES = 6;
const PATIENCE_MS = 60_000;

const directory = scratchDirectory();
const seats = await freeSeats("n1", "n2", "n3");
const shell = new ClusterShell(directory.path, seats);
const tell = (line: string): void => console.log(`  ${line}`);
const nodes = seats.map((seat) => new ClusterNode(seat, { seats, directory: directory.path, tell }));
let failed = true;
try {
  say("Three members start and elect a leader.");
  await Promise.all(nodes.map((node) => node.start()));
  await shell.answer("get", "anything", "--count-only", "--timeout", "30s");
  await shell.show("status");

  say("They take writes, and a transaction.");
  await shell.show("put", "color", "red");
  await shell.show("txn", "--if", "value(color) = red", "--then", "put color blue", "--else", "get color");
  await shell.show("get", "color");

  const leader = await leading();
  say(`${WRITES} writes, and ${leader.seat.name}, the leader, is killed (SIGKILL) in the middle of them.`);
  const acknowledged = await writeAndKill(leader);
  say(`All ${acknowledged.length} were acknowledged, because the other two members elected a new leader.`);
  await shell.show("status");

  say(`${leader.seat.name} comes back and catches up.`);
  await leader.start();
  await untilSame();
  await shell.show("status", "--hash");

  const there = new Set((await shell.answer("get", "entry-", "--prefix", "--keys-only")).split("\n"));
  const lost = acknowledged.filter((key) => !there.has(key));
  if (lost.length > 0) throw new Error(`lost: ${lost.join(", ")}`);
  say(`No acknowledged write was lost.`);

  say("Several clients at once. The check shows whether their results are linearizable:");
  await shell.show("check", "--for", "1s");

  say("A leader that is stopped first hands over to another member.");
  const stopped = await leading();
  await stopped.end("SIGTERM");
  await shell.show("put", "color", "green");
  await stopped.start();
  const last = await untilSame();
  say(last.map(({ name, hash }) => `${name}  ${hash}`).join("\n"));
  say("Equal.");
  failed = false;
} finally {
  await Promise.all(nodes.map((node) => node.end("SIGKILL")));
  directory.remove();
}
process.exitCode = failed ? 1 : 0;

/** Writes one key after the other, so that the acknowledged ones are known. */
async function writeAndKill(leader: ClusterNode): Promise<string[]> {
  const keys = Array.from({ length: WRITES }, (_, at) => `entry-${String(at).padStart(2, "0")}`);
  const acknowledged: string[] = [];
  for (const [at, key] of keys.entries()) {
    const written = shell.answer("put", key, key, "--timeout", "30s");
    if (at === WRITES / 2) await leader.end("SIGKILL");
    await written;
    acknowledged.push(key);
  }
  return acknowledged;
}

async function leading(): Promise<ClusterNode> {
  const found = (await members()).find(({ role }) => role === "leader");
  return nodes.find(({ seat }) => seat.name === found?.name)!;
}

async function members(...flags: readonly string[]): Promise<MemberStatus[]> {
  return JSON.parse(await shell.answer("status", "--json", ...flags)) as MemberStatus[];
}

/** Waits until all members report the same hash. */
async function untilSame(): Promise<MemberStatus[]> {
  const giveUpAt = performance.now() + PATIENCE_MS;
  for (;;) {
    const found = await members("--hash");
    const hashes = new Set(found.map(({ hash, applied }) => `${hash} ${applied}`));
    if (hashes.size === 1 && found.every(({ hash }) => hash !== undefined)) return found;
    if (performance.now() > giveUpAt) throw new Error(`the members differ: ${JSON.stringify(found)}`);
  }
}

function say(text: string): void {
  console.log(`\n${text}`);
}
