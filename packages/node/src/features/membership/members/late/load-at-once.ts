import * as roleChanges from "./changes.ts";

/**
 * What the import `#role-changes` is in Node; browsers get `load-on-demand.ts`. It has no `import()`, because that
 * takes real time, which a simulation cannot repeat.
 */
export function loadRoleChanges(): Promise<typeof roleChanges> {
  return Promise.resolve(roleChanges);
}
