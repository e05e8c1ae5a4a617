/** Apps in plain JavaScript can pass anything as a member, such as the result of a search that has found none. */
import { expect, it } from "vitest";
import { clubInMemory } from "../circles/club.ts";

it("refuses a member that is neither a person nor a string", async () => {
  const { ann } = await clubInMemory();
  const calls: Record<string, (member: never) => Promise<unknown>> = {
    readmit: ann.readmit,
    remove: ann.remove,
    removeDevice: ann.removeDevice,
    setRole: (member) => ann.setRole(member, "reader"),
    handOver: ann.handOver,
    keepWrites: ann.keepWrites,
    uninvite: ann.uninvite,
    addToCircle: ann.circle("board").add,
    removeFromCircle: ann.circle("board").remove,
  };
  for (const [name, call] of Object.entries(calls))
    for (const member of [undefined, null, 7, {}])
      await expect(call(member as never), name).rejects.toMatchObject({ code: "invalid-argument" });
});
