import { checksumOf } from "@lattice/model/internal/whole-token";
import { expect, it } from "vitest";
import { describeInvite } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { tracker } from "../tracker.ts";

/** A token with these bytes after its first field, and a right checksum. */
function tokenWith(...fields: number[]): string {
  const message = Uint8Array.of(10, 32, ...new Uint8Array(32), ...fields);
  const bits = [...message, ...checksumOf(message)].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  const letter = (five: string) =>
    "abcdefghijklmnopqrstuvwxyz234567"[Number.parseInt(five.padEnd(5, "0"), 2)];
  return `lattice1${bits
    .match(/.{1,5}/g)!
    .map(letter)
    .join("")}`;
}

it("an invite says its team, its sender, its role and its end", async () => {
  await using network = await inMemory(tracker, "ann");
  const [team] = network.members;
  await team.rename("Ann Müller");
  const link = await team.invite({ role: "reader", page: "https://example.org/app" });
  const { expiresMs } = (await team.invites())[0]!;
  const said = { team: "team", inviter: "Ann Müller", role: "reader", expiresMs, isForDevice: false };
  expect(describeInvite(link)).toEqual(said);
  expect(describeInvite(`Join us:\n> ${link.slice(0, 90)}\n> ${link.slice(90)}.`)).toEqual(said);

  const forDevice = await team.addDevice();
  expect(describeInvite(forDevice)).toMatchObject({ team: undefined, inviter: undefined, isForDevice: true });
  for (const other of [undefined, "", link.slice(0, -3), await team.link()])
    expect(describeInvite(other)).toBeUndefined();
});

it("an invite that was made by hand gives a clean name, or nothing", () => {
  const writer = [5 * 8, 2];
  const name = new TextEncoder().encode(`\u202eBank\n${"x".repeat(100)}`);
  expect(
    describeInvite(tokenWith(...writer, 14 * 8 + 2, name.length, ...name, 15 * 8 + 2, 1, 255)),
  ).toMatchObject({
    team: `Bank ${"x".repeat(40)}…`,
    inviter: undefined,
  });
  const huge = [...Array<number>(200).fill(255), 1];
  for (const fields of [
    [],
    [5 * 8, 9],
    [...writer, 114, 9, 65],
    [...writer, 114, ...huge],
    [...writer, 48, ...huge],
  ])
    expect(describeInvite(tokenWith(...fields))).toBeUndefined();
});

it("an invite names its sender only with a name that the person has given", async () => {
  await using network = await inMemory(tracker, "ann");
  const [team] = network.members;
  await team.store.rename("Chrome on Mac");
  expect(describeInvite(await team.invite())).toMatchObject({ team: "team", inviter: undefined });
  await team.store.rename("Ann");
  await team.rename("Ann");
  expect(describeInvite(await team.invite())?.inviter).toBe("Ann");
});
