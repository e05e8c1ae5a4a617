import type { ReactNode } from "react";
import { withoutTimestamp, shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { CopyButton } from "./copy-button.tsx";

/** Shows the first digits of an id or hash, with a button that copies all of it. */
export function Hash({ bytes, what }: { readonly bytes: Uint8Array; readonly what: string }): ReactNode {
  if (bytes.length === 0) return <span className="muted">none</span>;
  const text = toHex(withoutTimestamp(bytes));
  return (
    <span className="hash">
      <code title={text}>{shortHex(bytes)}</code>
      <CopyButton text={text} what={what} />
    </span>
  );
}
