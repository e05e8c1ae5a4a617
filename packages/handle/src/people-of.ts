import type { MemberInfo, PersonWithDevices, Role } from "./types.ts";

const ROLES_HIGHEST_FIRST: readonly Role[] = ["owner", "admin", "writer", "reader"];

/** Groups the present members by person. */
export function peopleOf(members: readonly MemberInfo[]): PersonWithDevices[] {
  const present = members.filter(({ role }) => role !== undefined);
  return Array.from(Map.groupBy(present, ({ person }) => person.id).values(), (devices) => ({
    ...devices[0]!.person,
    role: ROLES_HIGHEST_FIRST.find((role) => devices.some((device) => device.role === role))!,
    devices,
  }));
}
