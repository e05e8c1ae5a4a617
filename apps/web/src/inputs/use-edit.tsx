import type { ReactNode } from "react";
import { shownText } from "../text/shown-text.ts";
import { ChangedNotice } from "./changed-notice.tsx";
import { useKept } from "./use-kept.ts";

export interface EditOptions {
  /** As in `useKept`. */
  readonly key: string;
  /** Such as "the name". */
  readonly what: string;
  /** The setting as the node has it now. */
  readonly saved: string;
}

export interface Edit<Draft> {
  /** Undefined until editing begins. */
  readonly draft: Draft | undefined;
  readonly set: (draft: Draft) => void;
  readonly forget: () => void;
  /** Null unless the setting has changed since editing began. The form must not save while it is shown. */
  readonly warning: ReactNode;
}

/** Keeps the draft of a setting that others can change too. */
export function useEdit<Draft>({ key, what, saved }: EditOptions): Edit<Draft> {
  const [kept, keep, forget] = useKept<{ readonly draft: Draft; readonly over: string } | null>(key, null);
  const warning =
    kept === null || kept.over === saved ? null : (
      <ChangedNotice what={what} onKeep={() => keep({ ...kept, over: saved })} onDiscard={forget}>
        It is now <code>{shownText(saved) || "empty"}</code>.
      </ChangedNotice>
    );
  return { draft: kept?.draft, set: (draft) => keep({ draft, over: kept?.over ?? saved }), forget, warning };
}
