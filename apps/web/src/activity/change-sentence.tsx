/** Shows a change as a sentence, such as "ann deleted customers/1003", with a link to its key. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { Identity } from "../parts/identity.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { KEYS_TYPE } from "../stores/store-kinds.ts";
import { printableText } from "../text/bytes-text.ts";
import { countText } from "../text/numbers.ts";
import { withoutMiddle } from "../text/without-middle.ts";
import "./activity.css";

interface ChangeSentenceProps {
  readonly change: daemon.Change;
  /** The type of the change's store, if it is known. */
  readonly type: string | undefined;
}

const SHOWN_CHARACTERS = { start: 28, end: 36 };

export function ChangeSentence({ change, type }: ChangeSentenceProps): ReactNode {
  const { storeId, author, authorName, action, subject, text, moreCount, cut } = change;
  // The node cuts the end off a long sentence, but similar keys differ at their ends.
  const whole = (text.endsWith("…") && printableText(subject)) || text.slice(action.length + 1);
  const rest = <UserText text={withoutMiddle(whole, SHOWN_CHARACTERS)} />;
  const isKey = hasKeys(type) && subject.length > 0;
  return (
    <span className="change">
      <Identity publicKey={author} name={authorName} />{" "}
      <span className={cut ? "change-cut" : undefined}>
        {action} {isKey ? <Link to={storePath(toHex(storeId), "data", toHex(subject))}>{rest}</Link> : rest}
        {moreCount > 0 ? `, and ${countText(moreCount)} more` : ""}
      </span>{" "}
      {cut ? <span className="badge badge-bad">No effect: role revoked</span> : null}
    </span>
  );
}

/** Whether the subjects of a store's changes are keys, which can be opened and restored. */
export function hasKeys(type: string | undefined): boolean {
  return type === KEYS_TYPE;
}

/** Tells the changes of one list apart. */
export function changeName({ hash, subject }: daemon.Change): string {
  return `${toHex(hash)} ${toHex(subject)}`;
}
