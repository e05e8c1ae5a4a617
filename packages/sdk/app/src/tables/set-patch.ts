/**
 * Turns the new content of a set field into a patch. Apps may assign a whole array to such a field, but only
 * the difference to the old array is written. So the elements that other members add at the same time stay.
 */

export function setPatchOf(
  before: readonly unknown[],
  after: readonly unknown[] = [],
): { add: unknown[]; remove: unknown[] } {
  return {
    add: after.filter((element) => !before.includes(element)),
    remove: before.filter((element) => !after.includes(element)),
  };
}
