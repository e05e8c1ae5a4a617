/**
 * For release 0.2, which keeps a store's notes in this file among the blobs. They are read from there until they are
 * first written.
 */
export const OLD_NOTES = "notes.json";

/** Release 0.2 also keeps the fetch mode in the notes. The node takes it over into its own settings. */
export function hasFetchAlways(notes = "{}"): boolean {
  try {
    return (JSON.parse(notes) as { fetch?: string }).fetch === "always";
  } catch {
    // Damaged notes count as empty.
    return false;
  }
}
