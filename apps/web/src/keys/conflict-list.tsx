/** Lists the keys in conflict. */
import type { ReactNode } from "react";
import { Icon } from "../parts/icon.tsx";
import { Problem } from "../parts/notice.tsx";
import { bytesLine } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import { countOf } from "../text/numbers.ts";
import { conflictsText, type Conflicts } from "./use-conflicts.ts";

interface ConflictListProps {
  readonly conflicts: Conflicts;
  readonly onSelect: (key: Uint8Array) => void;
}

export function ConflictList({ conflicts, onSelect }: ConflictListProps): ReactNode {
  const { found, isKnown, hasMore, isReading, error, readMore, retry } = conflicts;
  return (
    <div className="conflicts">
      <p className="list-note" role="status">
        {!isKnown
          ? ""
          : hasMore
            ? `${conflictsText(conflicts)} conflicts`
            : countOf(found.length, "conflict")}
      </p>
      <Problem what="The conflicts could not be read" error={error} onRetry={retry} />
      {isKnown && found.length === 0 ? <p className="empty">No key has more than one value.</p> : null}
      <ul className="conflict-list">
        {found.map(({ key, heads, deleted }) => (
          <li key={toHex(key)}>
            <button type="button" onClick={() => onSelect(key)}>
              <Icon name="conflict" /> <span className="key-name">{bytesLine(key)}</span>
              <span className="key-size">
                {countOf(heads, "version")}
                {deleted ? ", deleted" : ""}
              </span>
            </button>
          </li>
        ))}
      </ul>
      {hasMore ? (
        <button type="button" className="button" disabled={isReading} onClick={readMore}>
          Show more
        </button>
      ) : null}
    </div>
  );
}
