import type { ReactNode } from "react";

/** In four lines of eight bytes, which are easier to compare than one long line. */
export function Fingerprint({ text }: { readonly text: string }): ReactNode {
  const lines = text.match(/\w\w(:\w\w){7}/g) ?? [];
  return <code className="fingerprint">{lines.join("\n").replaceAll(":", " ")}</code>;
}
