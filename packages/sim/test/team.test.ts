/** The spanning tree, receipts and relays in teams. All times are simulated. */
import { expect, it } from "vitest";
import { Team } from "./team.ts";

const IS_MEASURING = process.env["LATTICE_FIGURES"] === "1";

it.each(IS_MEASURING ? [30, 100] : [12])(
  "each of %i members receives less than twice the bytes of a write",
  { timeout: 900_000 },
  async (count) => {
    const team = await Team.of(count);
    const writeCount = IS_MEASURING ? 600 : 150;
    await team.writeInTurns(count);
    const bytes = (await team.bytesOf(() => team.writeInTurns(writeCount))) / writeCount / (count - 1);
    const { log } = team.store(team.machines[0]!);
    const { intention, signature } = log.at(log.head.wseq);
    const ratio = bytes / (intention.body.length + signature!.length);
    if (IS_MEASURING)
      process.stdout.write(
        `\nsimulated, ${count} members: ${bytes.toFixed(0)} bytes, ${ratio.toFixed(2)} × the write\n`,
      );
    expect(team.agree()).toBe(true);
    expect(ratio).toBeLessThan(2);
  },
);

it("writes and their receipts get around a member of the tree that hangs", async () => {
  const team = await Team.of(10);
  await team.writeInTurns(10);
  await team.passComparison();
  const [root, ...others] = team.byKey;
  const author = others.at(-1)!;
  root!.disk.flushMs = [100_000, 100_000];
  team.write(author);
  await team.pass(500);
  expect(team.agree(others)).toBe(false);
  const holders = author.node!.holdings.wait(team.store(author), ({ length }) => length === others.length, {
    timeoutMs: 6_000,
  });
  await team.pass(7_000);
  expect(await holders).toHaveLength(others.length);
});

it("a large team confirms a write soon, shows all copies on request, and then falls silent", async () => {
  const team = await Team.of(10);
  await team.writeInTurns(10);
  await team.passComparison();
  const author = team.machines[3]!;
  const { holdings } = author.node!;
  team.write(author);
  await team.pass(3_000);
  expect(holdings.of(team.store(author)).unconfirmedCount).toBe(0);
  holdings.poll(team.store(author));
  await team.pass(2_000);
  expect(holdings.of(team.store(author)).members.map(({ lackedCount }) => lackedCount)).toEqual(
    Array(9).fill(0),
  );
  expect(await team.bytesOf(() => team.pass(15_000))).toBe(0);
});

it("writes need no repair where members have different views", async () => {
  const team = await Team.of(10);
  // Nobody relays between two members that are three sessions apart.
  const [left, right] = [team.byKey.slice(0, 5), team.byKey.slice(5)];
  for (const a of left)
    for (const b of right) if (a !== left[4] || b !== right[4]) team.network.cut(a.name, b.name);
  await team.pass(60_000);
  expect(team.route(left[0]!, right[0]!)).toMatch(/^offline/);
  for (const machine of team.machines) {
    team.write(machine);
    await team.pass(500);
    expect(team.agree(), machine.name).toBe(true);
  }
});

it.each([
  [{ router: "cone" }, /^direct/],
  [{ router: "symmetric" }, /^through/],
] as const)("two members that both move to %o meet again", async (place, route) => {
  const team = await Team.of(3);
  const [, ann, ben] = team.machines;
  for (const machine of [ann!, ben!]) team.network.move(machine.name, place);
  await team.pass(3_000);
  expect(team.route(ann!, ben!)).toMatch(route);
});
