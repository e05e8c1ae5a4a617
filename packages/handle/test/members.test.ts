import { utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { first, keyOf, put, team, type, type Notes } from "./team.ts";

async function rolesAt(handle: Notes): Promise<Record<string, string | undefined>> {
  return Object.fromEntries((await handle.members()).map(({ name, role }) => [name, role]));
}

/** The members that have confirmed the writes of `handle`, each with the sequence number. */
async function heldBy(handle: Notes): Promise<Record<string, number | undefined>> {
  const members = await handle.members();
  const own = await keyOf(handle);
  const holdings = await first(handle.watchHoldings());
  return Object.fromEntries(
    holdings.map(({ member, seqs }) => [members.find(({ key }) => key === member)!.name, seqs[own]]),
  );
}

describe("the members", () => {
  it("change their roles and names, and stay in the list after their removal", async () => {
    const { ann, ben, cid, settled } = await team("ann", "ben", "cid");
    const docs = await ann.createChild("docs", type);
    const removed = first(docs.watchMembers(), (members) => members.some(({ role }) => role === undefined));
    await ann.setRole("ben", "admin");
    await ben.rename("Ben");
    await settled();
    await ben.remove((await keyOf(cid)).slice(0, 8));
    await settled();
    expect((await removed).at(-1)).toMatchObject({ name: "cid", isMe: false });
    expect(await rolesAt(ann)).toEqual({ ann: "owner", Ben: "admin", cid: undefined });
    expect((await ann.members()).filter(({ isConnected }) => isConnected)).toMatchObject([{ name: "Ben" }]);
    expect((await cid.members()).find(({ isMe }) => isMe)!.role).toBeUndefined();
    await expect(cid.rename("Cid")).rejects.toMatchObject({ code: "permission-denied" });
  });

  it("refuse what a role does not allow, and bad arguments", async () => {
    const { ann, ben, settled } = await team("ann", "ben");
    await ann.setRole("ben", "reader");
    await settled();
    for (const call of [() => ben.invite(), () => ben.setRole("ben", "admin"), () => ben.remove("ann")])
      await expect(call()).rejects.toMatchObject({ code: "permission-denied" });
    for (const call of [
      () => ann.invite({ role: "boss" as never }),
      () => ann.invite({ expiresMs: 0 }),
      () => ann.invite({ page: "example.org" }),
      () => ann.setRole("ben", "" as never),
      () => ann.rename(""),
      () => ann.fileHolders([{}] as never),
    ])
      await expect(call()).rejects.toMatchObject({ code: "invalid-argument" });
    await expect(ann.remove("bem")).rejects.toThrow('did you mean "ben"');
    expect(await rolesAt(ann)).toEqual({ ann: "owner", ben: "reader" });
  });

  it("give up a file that only they hold before they are removed", async () => {
    const { ann, ben, settled } = await team("ann", "ben");
    const file = await ben.uploadFile(new Blob(["content"]));
    await ben.client.put({ key: utf8("file"), file });
    await first(ann.client.watch({}), ({ key }) => key.length > 0);
    await ann.remove("ben");
    await settled();
    expect(await (await ann.downloadFile(file)).text()).toBe("content");
  });
});

describe("the holdings", () => {
  it("name only what present members have confirmed", async () => {
    const { ann, ben, cid, dan, part, join, settled } = await team("ann", "ben", "cid", "dan");
    await put(ben, "first");
    await settled();
    part("cid");
    await put(ben, "second");
    await settled();
    expect(await heldBy(ben)).toEqual({ ann: 2, cid: 1, dan: 2 });
    join();
    await settled();
    await ann.remove("cid");
    await dan.leave();
    await settled();
    expect(await heldBy(ben)).toEqual({ ann: 2 });
    expect([await heldBy(cid), await heldBy(dan)]).toEqual([{}, {}]);
  });

  it("drop a member that deletes its copy", async () => {
    const { ann, ben, settled } = await team("ann", "ben");
    const file = await ann.uploadFile(new Blob(["content"]));
    await ann.client.put({ key: utf8("file"), file });
    await settled();
    expect(await ann.fileHolders([file])).toEqual([[await keyOf(ben)]]);
    await ben.forget();
    await settled();
    expect([await heldBy(ann), await ann.fileHolders([file])]).toEqual([{}, [[]]]);
  });

  it("come again when a file has a new holder", async () => {
    const { ann, ben, part, join } = await team("ann", "ben");
    part("ben");
    const file = await ann.uploadFile(new Blob(["content"]));
    await ann.client.put({ key: utf8("file"), file });
    const holdings = ann.watchHoldings();
    await holdings.next();
    expect(await ann.fileHolders([file])).toEqual([[]]);
    // Without a keeper, Ben fetches the file by himself.
    join();
    do await holdings.next();
    while ((await ann.fileHolders([file]))[0]!.length === 0);
    expect(await ann.fileHolders([file])).toEqual([[await keyOf(ben)]]);
    await holdings.return();
  });
});
