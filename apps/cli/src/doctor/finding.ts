/** The result of one check of `node doctor`. */
export interface Finding {
  /** The name of the check, in one or two words. */
  readonly check: string;
  /** `problem` means that something does not work; `warning`, that it works but needs attention. */
  readonly verdict: "ok" | "warning" | "problem";
  readonly text: string;
  /** Further lines, such as one for each address. */
  readonly details?: string[];
  /** Advice for the user; empty if no action is needed. */
  readonly remedy: string;
}

export function ok(check: string, text: string): Finding {
  return { check, verdict: "ok", text, remedy: "" };
}

export function warning(check: string, text: string, remedy: string): Finding {
  return { check, verdict: "warning", text, remedy };
}

export function problem(check: string, text: string, remedy: string): Finding {
  return { check, verdict: "problem", text, remedy };
}
