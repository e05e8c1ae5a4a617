import type { ReactNode } from "react";
import { Notice } from "../parts/notice.tsx";

export interface ChangedNoticeProps {
  /** Such as "this key". */
  readonly what: string;
  /** Shows the new version. */
  readonly children: ReactNode;
  readonly onKeep: () => void;
  readonly onDiscard: () => void;
}

/** Asks what to do with a draft whose original has changed. */
export function ChangedNotice({ what, children, onKeep, onDiscard }: ChangedNoticeProps): ReactNode {
  return (
    <Notice
      kind="warning"
      actions={
        <>
          <button type="button" className="button" onClick={onKeep}>
            Keep mine
          </button>
          <button type="button" className="button" onClick={onDiscard}>
            Use theirs
          </button>
        </>
      }
    >
      Somebody changed {what} while you were typing. {children}
    </Notice>
  );
}
