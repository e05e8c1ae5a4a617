import * as roleChanges from "./changes.ts";

/** `#role-changes` in Node. It has no `import()`, because that takes real time, which a simulation cannot repeat. */
export function loadRoleChanges(): Promise<typeof roleChanges> {
  return Promise.resolve(roleChanges);
}
