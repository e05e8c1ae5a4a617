/** The commands that say why writes do not arrive. */
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command } from "./command.ts";

export const whyCommands: readonly Command[] = [
  {
    path: ["store", "why"],
    json: "WhyReply",
    group: "store",
    summary: "Check this copy and each member, and say what keeps them from syncing",
    run: (context) => why(context, ""),
  },
  {
    path: ["peer", "why"],
    json: "WhyReply",
    group: "peer",
    summary: "Check each step of syncing with a member, and say what to do if one fails",
    positionals: [{ name: "member", completes: "member" }],
    async run(context, args) {
      if (args.text("member") === "") throw new UsageError('MEMBER is empty; "store why" checks all members');
      await why(context, args.text("member"));
    },
  },
];

async function why(context: Context, member: string): Promise<void> {
  const { output, signal } = context;
  const request = { store: storeKey(await context.store()), member };
  context.progress("trying to sync");
  const reply = await (await context.client()).store.why(request, { signal });
  const { whyFindings } = await import("../doctor/steps.ts");
  const { findingLines, throwIfProblems } = await import("../print/findings.ts");
  const findings = whyFindings(reply, { isOfMember: member !== "" && reply.members.length > 0 });
  output.show("WhyReply", reply, () => findingLines(findings, output.paint));
  throwIfProblems(findings);
}
