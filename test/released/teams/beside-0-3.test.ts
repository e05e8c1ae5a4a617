/** Release 0.3 knows neither level 4 nor accounts, but shares an encrypted team with today's code. */
import { describe, expect, it } from "vitest";
import { expectRefusal, IN_PROCESS, newKeeper, startNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { FoundedTeam } from "./founded-team.ts";
import { expectWhole, nodeOf, tablesAt, teamAt } from "./kept-team.ts";

describe("an encrypted team", () => {
  const founded = new FoundedTeam("0.3");

  it("keeps missed writes, which pauses a member of 0.3 until their update", async () => {
    const [ben, cara] = await Promise.all([startNode(IN_PROCESS), nodeOf("0.3")]);
    const { ann, keeper } = await founded.start();
    await ben.answer("node", "set-name", "ben");
    for (const guest of [ben, cara]) await teamAt(ann).admit(teamAt(guest));
    await Promise.all([ben, cara].map(expectWhole));
    await Promise.all([ann.stop(), cara.stop()]);
    await teamAt(ben).answer("put before 1 --wait keeper");
    await tablesAt(ben).answer("insert issues id=a3 title=before --wait keeper");
    await Promise.all([ben.stop(), keeper.stop()]);
    await ann.start();
    expect((await teamAt(ann).run("peer revoke ben --yes --force")).err).toContain("not connected: keeper");
    await Promise.all([keeper.start(), cara.start()]);
    await teamAt(ann).answer("store sync");
    await until(async () =>
      expect((await ann.run(["node", "doctor"])).out.match(/run "peer keep \w+"/g)).toHaveLength(2),
    );

    expectRefusal(await teamAt(ann).run("peer keep ben"), "will need a newer Lattice than 0.3");
    expect(await teamAt(ann).answer("peer keep ben --yes")).toBe(
      "team: 1 write of ben kept\ntables: 1 write of ben kept",
    );
    await teamAt(ann).answer("put later 2");
    await teamAt(ann).answer("store wait keeper");
    await until(async () => expect((await teamAt(cara).run("store status")).out).toMatch(/newer|update/));
    await Promise.all([ann.stop(), cara.stop()]);
    const updated = await startNode({ ...IN_PROCESS, directory: cara.dataDirectory });
    await teamAt(updated).shows("list", /before +1\n.*later +2/);
    await tablesAt(updated).shows("count issues title=before", /^1$/);
    await teamAt(updated).answer("store verify");
  });

  it("at level 4 names the keeper and the newcomer of 0.3 that must update", async () => {
    const [ben, old] = await Promise.all([startNode(IN_PROCESS), nodeOf("0.3")]);
    const { ann, keeper } = await founded.start();
    await teamAt(ann).answer("store sync");
    expect(await teamAt(ann).answer("store upgrade --dry-run")).toMatch(/keeper \w+ +must update first/);
    await teamAt(ann).answer("store upgrade --yes");
    expect((await ann.run(["node", "doctor"])).out).toMatch(
      /keeper \w+ runs an older Lattice.*must update it/,
    );
    const invite = await teamAt(ann).answer("peer invite --uses 2");
    expect(await old.run(["join", invite])).toMatchObject({
      code: 1,
      err: expect.stringContaining("needs a newer Lattice"),
    });
    await ann.stop();
    await until(async () => expect((await ben.run(["join", invite])).err).toMatch(/error: .*update/));

    await keeper.stop();
    await Promise.all([
      newKeeper({ directory: keeper.dataDirectory, port: keeper.port }).start(),
      ann.start(),
    ]);
    await teamAt(ann).answer("store wait keeper");
    await ann.stop();
    await ben.answer("join", invite);
    await expectWhole(ben);
  });

  it("at level 4 tells newcomers that a member and a keeper of 0.3 must update, and not that they are removed", async () => {
    const [admin, writer, old] = await Promise.all([
      startNode(IN_PROCESS),
      startNode(IN_PROCESS),
      nodeOf("0.3"),
    ]);
    const { ann, keeper } = await founded.start();
    await teamAt(ann).admit(teamAt(old));
    await teamAt(ann).answer("store upgrade --yes");
    // Release 0.3 takes the first for removed, and the second for a stranger.
    await teamAt(ann).admit(teamAt(admin), "admin");
    await teamAt(ann).admit(teamAt(writer));
    await teamAt(ann).answer("store sync");

    for (const newcomer of [admin, writer]) {
      await teamAt(newcomer).shows("store sync", /(runs an older Lattice[^]*){2}/);
      expect(await teamAt(newcomer).run("put from newcomer")).toMatchObject({ code: 0, err: "" });
      const { out } = await newcomer.run(["node", "doctor"]);
      expect(out).toMatch(/keeper \w+ runs an older Lattice.*must update it/);
      expect(out).not.toMatch(/do not count|does not know this node/);
    }
    expectRefusal(await teamAt(admin).run(`keeper add ${await keeper.token()}`), "operator must update it");

    await keeper.stop();
    await newKeeper({ directory: keeper.dataDirectory, port: keeper.port }).start();
    await teamAt(admin).answer("put later 1 --wait keeper");
    // The keeper's receipt may have come through Ann, while the doctor reports the admin's own last attempt.
    await until(async () => {
      await teamAt(admin).run("store sync");
      expect((await admin.run(["node", "doctor"])).out).not.toMatch(/keeper \w+ runs an older/);
    });
  });

  it("at level 4 lets a keeper of 0.3 tell an earlier member of its removal", async () => {
    const ben = await startNode(IN_PROCESS);
    const { ann } = await founded.start();
    await ben.answer("node", "set-name", "ben");
    await teamAt(ann).admit(teamAt(ben));
    await teamAt(ann).answer("store upgrade --yes");
    await teamAt(ben).shows("store status", /level +4/);
    await ben.stop();
    await teamAt(ann).answer("peer revoke ben --yes --force");
    await teamAt(ann).answer("store wait keeper");
    await ann.stop();
    await ben.start();
    await until(async () =>
      expect((await ben.run(["node", "doctor"])).out).toContain("has removed this node"),
    );
  });

  it("undoes a thief's erasure, and a member and a keeper of 0.3 follow", async () => {
    const [ben, cara] = await Promise.all([startNode(IN_PROCESS), nodeOf("0.3")]);
    const { ann } = await founded.start();
    await ben.answer("node", "set-name", "ben");
    await teamAt(ann).admit(teamAt(ben), "admin");
    await teamAt(ann).admit(teamAt(cara));
    await Promise.all([ben, cara].map(expectWhole));
    const since = new Date().toISOString();
    await tablesAt(ben).answer("delete issues a2");
    await tablesAt(ben).answer("store erase --yes");
    await tablesAt(ben).answer("insert issues id=a3 title=loot --wait all");
    await teamAt(ann).answer(`peer revoke ben --since ${since} --yes`);
    await tablesAt(ann).answer("insert issues id=a4 title=after --wait all");
    for (const node of [ann, cara]) await tablesAt(node).shows("list issues", /a1 .*\na2 .*\na4 .*$/);
  });

  it("of 0.3 goes into an account, which is saved once its keeper is updated, beside a member of 0.3", async () => {
    const ben = await nodeOf("0.3");
    const { ann, keeper: oldKeeper, phraseFile } = await founded.start();
    const phrase = ["--phrase-file", phraseFile];
    await teamAt(ann).admit(teamAt(ben));
    await teamAt(ann).answer("store wait keeper");
    const { out, err } = await ann.run(["account", "save", ...phrase]);
    expect(out).toMatch(/saved +no/);
    expect(err).toMatch(/no keeper has the account, because .* older Lattice: its operator must update it/);

    await oldKeeper.stop();
    const keeper = newKeeper({ directory: oldKeeper.dataDirectory, port: oldKeeper.port });
    const [recovered] = await Promise.all([startNode(IN_PROCESS), keeper.start()]);
    await until(async () => expect(await ann.answer("account", "status")).toMatch(/saved +yes/));
    await ann.stop();
    await recovered.answer("account", "recover", `127.0.0.1:${keeper.port}`, ...phrase);
    await expectWhole(recovered);
    await teamAt(recovered).answer("put back 1 --wait keeper");
    await teamAt(ben).shows("get back", /^1$/);
  });
});
