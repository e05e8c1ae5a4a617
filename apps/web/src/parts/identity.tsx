/** Shows a member's initial and name, or the first digits of its key. */
import type { ReactNode } from "react";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { initialOf } from "../text/initial.ts";
import { authorHue } from "./author-colour.ts";
import { UserText } from "./user-text.tsx";

export interface IdentityProps {
  readonly publicKey: Uint8Array;
  readonly name?: string | undefined;
  /** Whether this is the page's own node. */
  readonly isSelf?: boolean;
}

export function Identity({ publicKey, name, isSelf }: IdentityProps): ReactNode {
  return (
    <span className="identity" title={toHex(publicKey)}>
      <span
        className={`initial hue-${authorHue(publicKey)}`}
        data-initial={initialOf(name || shortHex(publicKey))}
        aria-hidden="true"
      />
      {name === undefined || name === "" ? <code>{shortHex(publicKey)}</code> : <UserText text={name} clip />}
      {isSelf === true ? <span className="muted"> (you)</span> : null}
    </span>
  );
}
