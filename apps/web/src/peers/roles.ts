/** The roles of members. */

/** In ascending order. */
const ROLES = [
  { value: "reader", label: "reader: may read" },
  { value: "writer", label: "writer: may read and write" },
  { value: "admin", label: "admin: may also manage members" },
  { value: "owner", label: "owner: may do everything" },
] as const;

/** An empty role is below all others. */
export function isAtLeast(role: string, needed: string): boolean {
  return levelOf(role) >= levelOf(needed);
}

/** Nobody can grant a role above their own. */
export function rolesUpTo(role: string): readonly (typeof ROLES)[number][] {
  return ROLES.filter(({ value }) => isAtLeast(role, value));
}

function levelOf(role: string): number {
  return ROLES.findIndex(({ value }) => value === role);
}
