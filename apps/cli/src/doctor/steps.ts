/** Turns the steps of a node's diagnosis into findings. Their texts can quote other members. */
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { oneLine } from "../print/text.ts";
import { ok, type Finding } from "@lattice/model/internal/finding";

/** Shows all steps of what was asked about, and only the faults of the rest. */
export function whyFindings(
  { members, steps }: daemon.WhyReply,
  { isOfMember }: { isOfMember: boolean },
): Finding<string>[] {
  if (!isOfMember) return [...steps.map(toFinding), ...members.flatMap(summaryOf)];
  const own = steps.filter(({ verdict }) => verdict !== "ok").map((step) => about("this node", step));
  return [...members[0]!.steps.map(toFinding), ...own];
}

export function labelOf({ name, peer }: { name: string; peer: Uint8Array }): string {
  return oneLine(name) || shortHex(peer);
}

/** A finding about a node, whose text names the step. */
export function about(check: string, step: daemon.WhyStep): Finding<string> {
  return toFinding({ ...step, check, text: `${step.check}: ${step.text}` });
}

function summaryOf(member: daemon.MemberSteps): Finding<string>[] {
  const { problem, warning } = Object.groupBy(member.steps, ({ verdict }) => verdict);
  const caveats = member.steps.flatMap(({ check, text }) => (check === "copy" ? oneLine(text) : []));
  return (
    (problem ?? warning)?.map((step) => about(labelOf(member), step)) ?? [
      ok(labelOf(member), [`in sync, ${oneLine(member.route)}`, ...caveats].join("; ")),
    ]
  );
}

export function toFinding({ check, verdict, text, details, remedy }: daemon.WhyStep): Finding<string> {
  return {
    check,
    verdict: verdict as Finding["verdict"],
    text: oneLine(text),
    details: details.map(oneLine),
    remedy: oneLine(remedy),
  };
}
