/** The built-in store types in plain words. */

export const KEYS_TYPE = "core:kvstore";

const KINDS: Readonly<Record<string, { readonly name: string; readonly use: string }>> = {
  [KEYS_TYPE]: {
    name: "Keys and files",
    use: "Text, JSON and files, each under a name. Choose this if you are unsure.",
  },
  "core:rows": { name: "Tables", use: "Rows with fields. Changes to different fields of a row merge." },
  "core:logstore": { name: "Log", use: "Entries in order, which are added and never changed." },
  "lattice:counter": { name: "Counters", use: "Numbers that every member can raise and lower." },
  "lattice:list": { name: "Lists", use: "Items in an order that members can change." },
  "lattice:set": { name: "Sets", use: "Items without order or duplicates." },
  "lattice:yjs": { name: "Documents", use: "Yjs documents that several people edit at once." },
};

/** Any other type keeps its own name. */
export function kindOf(type: string): { readonly name: string; readonly use: string } {
  return Object.hasOwn(KINDS, type)
    ? KINDS[type]!
    : { name: type, use: "A type that was added to this device." };
}
