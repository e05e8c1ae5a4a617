import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { alteredInvite } from "../../../../test/harness/altered-invite.ts";
import { failureOf } from "../../../../test/harness/failure-of.ts";
import { defineApp, problemOf } from "../src/index.ts";
import { tracker } from "./tracker.ts";

it("a failed join or recovery says why, as a code with advice, and keeps its general code", async () => {
  await using network = memoryDevices(["ann", "ben", "cara", "dan"], { types: [rows, kvstore] });
  const [laptop, ben, cara, dan] = network.devices;
  const phrase = await tracker.newPhrase({ device: cara });
  const ann = await tracker.create("team", { device: laptop });
  const withdrawn = await ann.invite();
  await ann.uninvite((await ann.invites())[0]!);
  const used = await ann.invite();
  const open = await ann.invite();
  const link = await ann.link();
  const join = (token: string, device = cara) => tracker.join(token, { device });
  const teams = [ann, await join(used, ben), await join(await ann.invite(), dan)];
  await network.settled();
  await ann.remove("ben");
  const later = await ann.invite();
  await network.settled();
  const guess = () => join(alteredInvite(open, { secret: new Uint8Array(32) }));
  const withoutAnn = (token: string, device = cara) => {
    network.part("ann");
    return join(token, device);
  };
  const app = defineApp({ tables: {}, account: {} }).on({ device: cara });

  const failures: [problem: string, code: string, advice: string, act: () => Promise<unknown>][] = [
    ["invite-invalid", "invite-invalid", "ask-invite", () => join(open.slice(0, -3))],
    ["invite-invalid", "invite-invalid", "make-link", () => join(link.slice(0, -3))],
    ["invite-expired", "invite-expired", "ask-invite", () => join(alteredInvite(open, { expiresMs: 1 }))],
    ["invite-used", "invite-used", "ask-invite", () => join(used)],
    ["invite-invalid withdrawn", "invite-invalid", "ask-invite", () => join(withdrawn)],
    ["invite-invalid unknown-invite", "invite-invalid", "ask-invite", guess],
    ["invite-needed", "permission-denied", "give-phrase,import-identity,ask-invite", () => join(link)],
    [
      "invite-invalid unknown-phrase",
      "invite-invalid",
      "ask-invite",
      () => tracker.join(link, { device: cara, phrase }),
    ],
    ["removed", "permission-denied", "ask-invite", () => join(open, ben)],
    [
      "too-many-attempts",
      "resource-exhausted",
      "retry",
      () => guess().catch(guess).catch(guess).catch(guess),
    ],
    ["link-not-for-account", "invalid-argument", "join-team", () => app.joinAccount(open)],
    ["keeper-needed", "invalid-argument", "show-its-node,restore-account", () => app.recover({ phrase })],
    ["awaiting-admin", "unavailable", "ask-readmission", () => withoutAnn(later, ben)],
    ["nobody-reachable", "unavailable", "retry,connect-back,ask-invite", () => withoutAnn(open)],
    ["nobody-reachable", "unavailable", "retry", () => withoutAnn(link)],
  ];
  for (const [problem, code, advice, act] of failures) {
    const error = await failureOf(act());
    const kinds = problemOf(error).advice.map(({ kind }) => kind);
    const found = [problemOf(error).code, ...Object.values(problemOf(error).data)].join(" ");
    expect.soft([found, error.code, kinds.join()], error.message).toEqual([problem, code, advice]);
  }
  await Promise.all(teams.map((team) => team.close()));
});
