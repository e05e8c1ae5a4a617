/** What the previous release shares with today's code: people, encryption, windows and keepers, all in one team. */
import { describe, expect, it } from "vitest";
import { expectRefusal, newKeeper, type Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { expectPhoto, expectWhole, found, nodeOf, putPhoto, tablesAt, teamAt } from "./teams/kept-team.ts";

describe("an encrypted team", () => {
  it("meets a member through a keeper of the previous release, adds a device, and locks the member out", async () => {
    const keeper = newKeeper({ isPrevious: true });
    const [ann, ben, phone] = await Promise.all([
      nodeOf("today"),
      nodeOf("previous"),
      nodeOf("previous"),
      keeper.start(),
    ]);
    await found(ann, await keeper.token());
    await ben.answer("node", "set-name", "ben");
    await expectToMeetThroughKeeper({ ann, ben });
    await ben.start();
    await phone.answer("account", "join", await ann.answer("account", "link", "--no-wait"), "--yes");
    await expectToLockOutBen({ ann, ben, phone });
  });
});

/** Ann and Ben are never online together. Ben is stopped afterwards. */
async function expectToMeetThroughKeeper({ ann, ben }: Record<"ann" | "ben", Daemon>): Promise<void> {
  const invite = await teamAt(ann).answer("peer invite");
  await teamAt(ann).answer("store wait keeper");
  await ann.stop();

  await ben.answer("team", "join", invite);
  await expectWhole(ben);
  await tablesAt(ben).answer("update issues a1 rank=5 --wait keeper");
  await putPhoto(ben, "reply");
  await ben.stop();
  await ann.start();
  await tablesAt(ann).shows("count issues title=first rank=5", /^1$/);
  await expectPhoto(ann, "reply");
}

async function expectToLockOutBen({
  ann,
  ben,
  phone,
}: Record<"ann" | "ben" | "phone", Daemon>): Promise<void> {
  await until(() => teamAt(ben).answer("put kept 1 --wait ann"));
  // That receipt may be the phone's.
  await teamAt(ann).shows("get kept", /^1$/);

  await teamAt(ann).answer("peer revoke ben --yes");
  await teamAt(ann).answer("put later 2");
  await tablesAt(ann).answer("insert issues id=a3 title=later");
  await teamAt(phone).shows("get later", /^2$/);
  await tablesAt(phone).shows("count issues title=later", /^1$/);
  expect(await teamAt(phone).answer("get kept")).toBe("1");
  expect(await teamAt(phone).answer("peer list")).toMatch(
    /ann, 2 devices[^]*former members:[^]*ben +removed/,
  );
  await until(async () => expectRefusal(await teamAt(ben).run("store sync"), "has removed this node"));
  expect(await teamAt(ben).run("get later")).toMatchObject({ code: 1, out: "" });
  for (const storeAt of [teamAt, tablesAt])
    await until(async () => expect(await storeAt(phone).digest()).toBe(await storeAt(ann).digest()));
  await teamAt(phone).answer("store verify");
}
