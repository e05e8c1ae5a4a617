/** The spanning tree, receipts and relays in teams. */
import type { Store } from "@lattice/kernel";
import { compareBytes } from "@lattice/model";
import { expect, it } from "vitest";
import { effort, isSoak } from "../../../../test/harness/effort.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, put, share } from "../../../../test/harness/nodes/steps.ts";

const COMPARE_EVERY_MS = 30_000;

it.each(effort([12], [30, 100]))(
  "each of %i members receives less than twice the bytes of a write",
  { timeout: 1_800_000 },
  async (count) => {
    await using mesh = new Mesh();
    const team = await teamOf(mesh, count);
    const writeCount = effort(150, 600);
    await writeInTurns(mesh, team, count);
    const before = mesh.network.carriedBytes;
    await writeInTurns(mesh, team, writeCount);
    const bytes = (mesh.network.carriedBytes - before) / writeCount / (count - 1);
    const { log } = storeOf(team[0]!);
    const { intention, signature } = log.at(log.head.wseq);
    const ratio = bytes / (intention.body.length + signature!.length);
    if (isSoak)
      process.stdout.write(
        `\nsimulated, ${count} members: ${bytes.toFixed(0)} bytes, ${ratio.toFixed(2)} × the write\n`,
      );
    expect(agree(team)).toBe(true);
    expect(ratio).toBeLessThan(2);
  },
);

it("writes and their receipts get around a member of the tree that hangs", async () => {
  await using mesh = new Mesh();
  const team = await teamOf(mesh, 10);
  await writeInTurns(mesh, team, 10);
  await passComparison(mesh);
  const [root, ...others] = inTreeOrder(team);
  const author = others.at(-1)!;
  root!.disk.flushMs = [100_000, 100_000];
  await write(author);
  await mesh.pass(500);
  expect(agree(others)).toBe(false);
  const holders = await author.node.holdings.wait(storeOf(author), ({ length }) => length === others.length, {
    timeoutMs: 6_000,
  });
  expect(holders).toHaveLength(others.length);
  root!.losePower();
});

it("a large team confirms a write soon, shows all copies on request, and then falls silent", async () => {
  await using mesh = new Mesh();
  const team = await teamOf(mesh, 10);
  await writeInTurns(mesh, team, 10);
  await passComparison(mesh);
  const author = team[3]!;
  const { holdings } = author.node;
  await write(author);
  await mesh.pass(3_000);
  expect(holdings.of(storeOf(author)).unconfirmedCount).toBe(0);
  holdings.poll(storeOf(author));
  await mesh.pass(2_000);
  expect(holdings.of(storeOf(author)).members.map(({ lackedCount }) => lackedCount)).toEqual(
    Array(9).fill(0),
  );
  const before = mesh.network.carriedBytes;
  await mesh.pass(15_000);
  expect(mesh.network.carriedBytes).toBe(before);
});

it("writes need no repair where members have different views", async () => {
  await using mesh = new Mesh();
  const team = inTreeOrder(await teamOf(mesh, 10));
  // Nobody relays between two members that are three sessions apart.
  const left = team.slice(0, 5);
  const right = team.slice(5);
  for (const a of left)
    for (const b of right) if (a !== left[4] || b !== right[4]) mesh.network.cut(a.name, b.name);
  await mesh.pass(60_000);
  expect(routeOf(left[0]!, right[0]!)).toMatch(/^offline/);
  for (const device of team) {
    await write(device);
    await mesh.pass(500);
    expect(agree(team), device.name).toBe(true);
  }
});

it.each([
  [{ router: "cone" }, /^direct/],
  [{ router: "symmetric" }, /^through/],
] as const)("two members that both move to %o meet again", async (place, route) => {
  await using mesh = new Mesh();
  const [, ann, ben] = await teamOf(mesh, 3);
  for (const { name } of [ann!, ben!]) mesh.network.move(name, place);
  await mesh.pass(3_000);
  expect(routeOf(ann!, ben!)).toMatch(route);
});

async function teamOf(mesh: Mesh, count: number): Promise<Device[]> {
  const team = Array.from({ length: count }, (_, at) => mesh.device(`m${at}`));
  const [owner, ...others] = await Promise.all(team.map((device) => device.start()));
  const root = await createRoot(owner!);
  for (const node of others) await share(owner!, root, node);
  await mesh.pass(10_000);
  return team;
}

/** Ten times a second. */
async function writeInTurns(mesh: Mesh, team: readonly Device[], count: number): Promise<void> {
  for (let at = 0; at < count; at++) await Promise.all([write(team[at % team.length]!), mesh.pass(100)]);
}

function write(device: Device): Promise<unknown> {
  const store = storeOf(device);
  return put(store, `k${store.log.head.wseq}`, new Uint8Array(256));
}

/** Goes to just after a periodic comparison, so that none helps in the next 25 seconds. */
function passComparison(mesh: Mesh): Promise<void> {
  return mesh.pass(COMPARE_EVERY_MS + 2_000 - (mesh.clock.now() % COMPARE_EVERY_MS));
}

function inTreeOrder(team: readonly Device[]): Device[] {
  return team.toSorted((a, b) => compareBytes(a.self, b.self));
}

function agree(devices: readonly Device[]): boolean {
  const [first, ...sums] = devices.map((device) => storeOf(device).log.head.setSum);
  return sums.every((sum) => sum.equals(first!));
}

function routeOf(from: Device, to: Device): string {
  return from.node.diagnosis.ofConnection(storeOf(from), to.self).route;
}

function storeOf({ node }: Device): Store {
  return node.open("notes");
}
