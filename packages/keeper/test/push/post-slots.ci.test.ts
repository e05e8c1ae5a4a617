import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { PostSlots, serviceOf, type Lane } from "../../src/push/post-slots.ts";

/** Starts posts that hang. Resolves with the number that have got their slots. */
async function hang(
  slots: PostSlots,
  count: number,
  laneOf: (at: number) => Omit<Lane, "account"> & Partial<Lane>,
): Promise<number> {
  let startedCount = 0;
  for (let at = 0; at < count; at++)
    void slots.run({ account: laneOf(at).team, ...laneOf(at) }, () => new Promise(() => void startedCount++));
  await nextTurn();
  return startedCount;
}

it("leaves room beside a team and a service whose posts hang", async () => {
  const slots = new PostSlots();
  expect(await hang(slots, 500, () => ({ team: "a", service: "x" }))).toBe(4);
  expect(await hang(slots, 500, (at) => ({ team: "b", service: `${at}` }))).toBe(16);
  expect(await hang(slots, 500, (at) => ({ team: `${at}`, service: "y" }))).toBe(64);
  for (const lane of [
    { account: "a", team: "a", service: "z" },
    { account: "c", team: "c", service: "x" },
  ])
    expect(await slots.run(lane, async () => "sent")).toBe("sent");
  expect(await hang(slots, 500, (at) => ({ team: `t${at}`, service: `s${at}` }))).toBe(256 - 84);
});

it("leaves room at a service beside the many teams of one account", async () => {
  const slots = new PostSlots();
  expect(await hang(slots, 500, (at) => ({ account: "a", team: `${at}`, service: "x" }))).toBe(16);
  expect(await hang(slots, 500, () => ({ team: "b", service: "x" }))).toBe(4);
});

it("counts the hosts of one maker as one service", () => {
  const hosts = ["wns2-a.notify.windows.com", "wns2-b.notify.windows.com", "web.push.apple.com"];
  expect(new Set(hosts.map((host) => serviceOf(`https://${host}/path`))).size).toBe(2);
});
