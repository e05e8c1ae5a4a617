/** Shows what an import of keys would do, before it writes. */
import type { ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import type { KeyChange, KeyImport } from "@lattice/rpc/internal/importing";
import { keyLabel } from "../keys/key-label.ts";
import { Notice } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { countOf, countText } from "../text/numbers.ts";
import { countsText } from "./import-keys.ts";

/** In the order of the list: the changes that replace something come first. */
const LABELS: Readonly<Record<KeyChange["kind"], string>> = {
  "set-back": "Set back",
  changed: "Change",
  revived: "Bring back",
  added: "Add",
};

interface KeyChangesProps {
  readonly keys: KeyImport;
  /** The lines whose key a later line has too. */
  readonly repeatCount: number;
}

export function KeyChanges({ keys, repeatCount }: KeyChangesProps): ReactNode {
  const { addedCount, changedCount, counts, listed } = keys;
  const changes = Object.keys(LABELS).flatMap((kind) => listed.filter((each) => each.kind === kind));
  const moreCount = addedCount + changedCount - changes.length;
  const undoings = [
    ...(counts["set-back"] > 0
      ? [`sets ${countOf(counts["set-back"], "key")} back to an earlier value`]
      : []),
    ...(counts.revived > 0 ? [`brings back ${countOf(counts.revived, "deleted key")}`] : []),
  ];
  return (
    <>
      <p role="status">
        The file has {countOf(addedCount + changedCount + counts.unchanged, "key")}: {countsText(keys)}.
        {repeatCount > 0 ? " Keys repeat, and the last line of each counts." : ""}
      </p>
      {undoings.length === 0 ? null : (
        <Notice kind="warning">
          This {undoings.join(", and ")}. If the file is an older export, import only the lines that you have
          edited.
        </Notice>
      )}
      {changes.length === 0 ? null : (
        <ul className="import-changes" aria-label="Changes" tabIndex={0}>
          {changes.map((change) => (
            <ChangeItem key={toHex(change.key)} change={change} />
          ))}
          {moreCount === 0 ? null : <li className="muted">{countText(moreCount)} more</li>}
        </ul>
      )}
    </>
  );
}

function ChangeItem({ change }: { readonly change: KeyChange }): ReactNode {
  const { kind, key, before, after, endsConflict } = change;
  return (
    <li>
      <span className="muted">{LABELS[kind]}</span>
      <span>
        <strong>
          <UserText text={keyLabel(key)} />
        </strong>{" "}
        {before === undefined ? null : (
          <>
            <UserText text={before || "(empty)"} /> →{" "}
          </>
        )}
        <UserText text={after || "(empty)"} />{" "}
        {endsConflict && <span className="badge badge-warn">Ends a conflict</span>}
      </span>
    </li>
  );
}
