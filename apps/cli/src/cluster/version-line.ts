/** Shows the cluster version and what prevents it from rising. */

/** The versions are undefined if the member does not answer. */
export interface MemberVersions {
  readonly name: string;
  readonly supported: number | undefined;
  readonly inForce: number | undefined;
  readonly hasLeader: boolean;
}

export function versionLine(members: readonly MemberVersions[]): string {
  const inForce = Math.max(1, ...members.map((member) => member.inForce ?? 1));
  const next = Math.max(inForce, ...members.map(({ supported }) => supported ?? 1));
  const line = `cluster version ${inForce}`;
  if (next === inForce) return line;
  if (!members.some(({ hasLeader }) => hasLeader)) return `${line}; version ${next} waits for a leader`;
  const late = members.filter(({ supported }) => (supported ?? 0) < next).map(({ name }) => name);
  const cause = late.join(", ") || "all members to be connected to the leader, and for alarms to end";
  return `${line}; version ${next} waits for ${cause}`;
}
