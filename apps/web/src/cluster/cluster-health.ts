/** Says in one sentence whether a cluster works, and how many failures it survives. */
import { countOf } from "../text/numbers.ts";
import { shownText } from "../text/shown-text.ts";
import { followsLeader, isAway, isLeader, type ClusterLines, type MemberLine } from "./cluster-lines.ts";

interface Health {
  readonly tone: "good" | "warning" | "problem" | "plain";
  readonly text: string;
  readonly note: string;
}

export function clusterHealth({ members }: ClusterLines): Health {
  const answering = members.filter(({ member }) => !isAway(member));
  if (answering.length === 0) {
    const reasons = new Set(members.map(({ member }) => shownText(member.away)));
    return {
      tone: "problem",
      text: "No member answers",
      note: `The node reports: ${[...reasons].join("; ")}.`,
    };
  }
  const count = `${answering.length} of ${members.length} ${members.length === 1 ? "member answers" : "members answer"}.`;
  const working = members.filter(works);
  if (working.length === 0) {
    const note = `${count} A majority must be running and connected.`;
    return { tone: "problem", text: "There is no leader, so writes fail", note };
  }
  const alarmed = members.find(({ member }) => member.errors.length > 0);
  if (alarmed !== undefined) {
    const note = shownText(alarmed.member.errors.join(", "));
    return { tone: "problem", text: `${alarmed.title} reports a problem`, note };
  }
  // Names come from the list of members. Without it, the size of the cluster is not known.
  if (members.every(({ member }) => member.name === "")) {
    const note = "Configure a user of this cluster to see how many failures it survives.";
    return { tone: "plain", text: "The cluster has a leader, but does not list its members", note };
  }
  const leader = working.find(({ member }) => isLeader(member));
  if (leader === undefined) {
    const note = `${count} If the leader has failed, a majority can elect another.`;
    return { tone: "warning", text: "The leader does not answer this node", note };
  }
  return { ...tolerance(members), note: `${leader.title} is the leader. ${count}` };
}

/** A disconnected member may still lead or follow in an older term. */
function works({ member, behind }: MemberLine): boolean {
  return behind?.terms === 0n && (isLeader(member) || followsLeader(member));
}

function tolerance(members: readonly MemberLine[]): Omit<Health, "note"> {
  const voters = members.filter(({ member }) => !member.learner);
  const noun = voters.length === members.length ? "member" : "voting member";
  const majority = Math.floor(voters.length / 2) + 1;
  const workingCount = voters.filter(works).length;
  const spare = workingCount - majority;
  if (spare < 0) {
    const verb = workingCount === 1 ? "works" : "work";
    return {
      tone: "problem",
      text: `Only ${workingCount} of ${voters.length} ${noun}s ${verb}. Writes need ${majority}`,
    };
  }
  const missing = members.filter((line) => !works(line));
  if (missing.length === 0)
    return {
      tone: "good",
      text: `Healthy. With ${few(voters.length, noun)}, it survives ${few(spare, "failure")}`,
    };
  const rest = spare === 0 ? "but survives no further failure" : `and survives ${few(spare, "more failure")}`;
  return { tone: "warning", text: `${missingText(missing)}. The cluster works, ${rest}` };
}

function missingText([first, ...others]: readonly MemberLine[]): string {
  if (others.length > 0) return `${others.length + 1} members are missing`;
  return `${first!.title} ${isAway(first!.member) ? "does not answer" : "has lost the leader"}`;
}

function few(count: number, noun: string): string {
  return count > 1 ? countOf(count, noun) : `${count === 0 ? "no" : "one"} ${noun}`;
}
