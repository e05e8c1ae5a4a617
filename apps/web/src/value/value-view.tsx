import type { ReactNode } from "react";
import { naturalForm, writeBytes } from "../text/bytes-text.ts";

export function ValueView({ bytes, name }: { readonly bytes: Uint8Array; readonly name: string }): ReactNode {
  return (
    <pre className="head-value" tabIndex={0} aria-label={name}>
      {writeBytes(bytes, naturalForm(bytes))}
    </pre>
  );
}
