/** Shows a key: its value or its conflict, and its versions. */
import { useQuery } from "@tanstack/react-query";
import { useRef, useState, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { ConflictView } from "../conflict/conflict-view.tsx";
import type { StoreMethods } from "../data/store-methods.ts";
import { UnsavedDraft } from "../fields/unsaved-draft.tsx";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { UserText } from "../parts/user-text.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { bytesLine, printableText } from "../text/bytes-text.ts";
import { EditForm } from "./edit-form.tsx";
import { KeyLead } from "./key-lead.tsx";
import { keyQuery } from "./key-query.ts";
import type { Head, InspectReply } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";
import { conditionOf, valueDraftKey, type ValueDraft } from "./value-draft.ts";
import { VersionList } from "./version-list.tsx";
import { VersionView } from "./version-view.tsx";
import "./value.css";

const POLL_MS = 3_000;

interface KeyDetailProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly keyBytes: Uint8Array;
  readonly onClose: () => void;
}

export function KeyDetail({ id, methods, keyBytes: key, onClose }: KeyDetailProps): ReactNode {
  const title = useRef<HTMLHeadingElement>(null);
  const { mayWrite } = useStoreAccess(id);
  const {
    data: heads,
    error,
    refetch,
  } = useQuery({
    queryKey: [...keyQuery(id, key), "heads"],
    queryFn: async ({ signal }) => (await methods.call<InspectReply>("Inspect", { key }, { signal })).heads,
    refetchInterval: POLL_MS,
    // Otherwise each poll would decode and draw the same value again.
    structuralSharing: (old, now) => (old !== undefined && namesOf(old) === namesOf(now) ? old : now),
  });
  const focusTitle = (): void => title.current?.focus();
  return (
    <div className="value-detail">
      <header className="value-title">
        <h2 ref={title} tabIndex={-1}>
          <UserText text={bytesLine(key, Infinity)} />
        </h2>
        <CopyButton text={printableText(key) ?? toHex(key)} what="the key" />
        <Button variant="quiet" icon="close" aria-label="Back to the keys" onClick={onClose} />
      </header>
      <Problem what="Could not read the key" error={error} onRetry={() => void refetch()} />
      {heads === undefined && error === null ? <Loading what="the key" /> : null}
      {heads === undefined ? null : (
        <KeyBody key={toHex(key)} of={{ id, methods, key, heads, mayWrite, focusTitle }} />
      )}
    </div>
  );
}

function namesOf(heads: unknown): string {
  return conditionOf(heads as readonly Head[]).join();
}

function KeyBody({ of }: { readonly of: OpenKey }): ReactNode {
  const { id, key, heads, mayWrite } = of;
  const draftKey = valueDraftKey(id, toHex(key));
  const [draft, setDraft] = useKept<ValueDraft | null>(draftKey, null);
  // A draft from an earlier visit does not take the focus.
  const [isStartedHere, setIsStartedHere] = useState(false);
  const start = (next: ValueDraft): void => {
    setIsStartedHere(true);
    setDraft(next);
  };
  const isEditing = mayWrite && draft !== null;
  const only = heads.length === 1 ? heads[0] : undefined;
  return (
    <>
      {heads.length === 0 ? <Lead>This key does not exist on this device</Lead> : null}
      {only === undefined ? null : (
        <KeyLead
          of={of}
          head={only}
          onEdit={isEditing ? undefined : (text) => start({ text, over: conditionOf(heads) })}
        />
      )}
      <ConflictView of={of} onCombine={isEditing ? undefined : start}>
        {isEditing ? <EditForm of={of} draft={draft} autoFocus={isStartedHere} /> : null}
      </ConflictView>
      {mayWrite ? null : <UnsavedDraft id={id} draftKey={draftKey} />}
      {isEditing || only?.value === undefined ? null : <VersionView of={of} version={only} />}
      <VersionList of={of} />
    </>
  );
}
