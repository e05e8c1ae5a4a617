/** Parses endpoints and users from flags and environment variables. */

/** Clusters whose state the node shows. */
export interface ClusterSettings {
  readonly endpoints: readonly string[];
  /** Needed only if the cluster has users. */
  readonly user: UserWords | undefined;
}

interface UserWords {
  readonly name: string;
  readonly password: string;
}

/** Splits a comma-separated list. */
export function listOf(text: string): readonly string[] {
  return text
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");
}

/** Parses `NAME` or `NAME:PASSWORD`; undefined if the text is empty. */
export function userOfWord(text: string | undefined): UserWords | undefined {
  if (text === undefined || text === "") return undefined;
  const at = text.indexOf(":");
  return at < 0 ? { name: text, password: "" } : { name: text.slice(0, at), password: text.slice(at + 1) };
}
