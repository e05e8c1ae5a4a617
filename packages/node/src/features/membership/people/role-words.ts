/** Names a role in a message. */
import { roleName, type Role } from "@lattice/systemstore";

/** Returns the role with its article, such as "an admin" or "a writer". */
export function roleWithArticle(role: Role): string {
  // `Role.UNSPECIFIED`, which is no role at all, has an empty name.
  const name = roleName(role) || "non-member";
  return `${/^[aeiou]/.test(name) ? "an" : "a"} ${name}`;
}
