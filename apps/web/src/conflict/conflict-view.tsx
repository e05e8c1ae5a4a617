/** Shows the conflicting values of a key side by side, and ways to resolve the conflict. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { keys, useMemberNames } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { Hash } from "../parts/hash.tsx";
import { Icon } from "../parts/icon.tsx";
import { Identity } from "../parts/identity.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { useKept } from "../parts/use-kept.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { naturalForm, writeBytes } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import { countText, sizeText } from "../text/numbers.ts";
import { hlcToMs } from "../text/times.ts";
import { fileText } from "../value/file-text.ts";
import { FileValue } from "../value/file-value.tsx";
import type { Head } from "../value/kv-messages.ts";
import { conditionOf, mergeDraft, valueDraftKey, type ValueDraft } from "../value/value-draft.ts";

export interface ConflictViewProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly entryKey: Uint8Array;
  readonly heads: readonly Head[];
  /** Called when the editor has a draft for the user to go on with. */
  readonly onMerge: () => void;
}

/** Without a conflict it shows only its last error, because a write by somebody else causes both. */
export function ConflictView({ id, methods, entryKey, heads, onMerge }: ConflictViewProps): ReactNode {
  const [draft, setDraft] = useKept<ValueDraft | null>(valueDraftKey(id, toHex(entryKey)), null);
  const { mayWrite } = useStoreAccess(id);
  // `Resolve` has no condition, so it would also replace a version that has just arrived.
  const resolve = useMutation({
    mutationFn: (kept: Head) =>
      methods.call("Restore", { key: entryKey, version: toHex(kept.hash), if: conditionOf(heads) }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  const problem = (
    <Problem
      what="Your choice was not saved"
      error={resolve.error}
      actions={
        <button type="button" className="button" onClick={resolve.reset}>
          Close
        </button>
      }
    />
  );
  if (heads.length < 2) return problem;
  const merge = (): void => {
    if (draft === null) setDraft(mergeDraft(heads));
    onMerge();
  };
  return (
    <section className="conflict" aria-labelledby="conflict-title">
      <h3 id="conflict-title">
        <Icon name="conflict" /> {countText(heads.length)} versions
      </h3>
      <p>
        They were written at the same time. All nodes show the first one until somebody chooses. The history
        keeps all of them.
      </p>
      <ol className="conflict-heads">
        {heads.map((head, at) => (
          <ConflictHead
            key={toHex(head.hash)}
            id={id}
            entryKey={entryKey}
            head={head}
            isWinner={at === 0}
            isBusy={resolve.isPending}
            onKeep={mayWrite ? () => resolve.mutate(head) : undefined}
          />
        ))}
      </ol>
      {mayWrite ? (
        <button type="button" className="button" onClick={merge}>
          Write another value instead
        </button>
      ) : null}
      {problem}
    </section>
  );
}

interface ConflictHeadProps {
  readonly id: string;
  readonly entryKey: Uint8Array;
  readonly head: Head;
  readonly isWinner: boolean;
  readonly isBusy: boolean;
  /** Undefined if this node may not write. */
  readonly onKeep: (() => void) | undefined;
}

function ConflictHead({ id, entryKey, head, isWinner, isBusy, onKeep }: ConflictHeadProps): ReactNode {
  const names = useMemberNames(id);
  return (
    <li className="conflict-head">
      <div className="conflict-who">
        <Identity publicKey={head.author} name={names.get(toHex(head.author))} />
        <Ago ms={hlcToMs(head.timestamp)} />
        <Hash bytes={head.hash} what="the hash of this write" />
        {isWinner ? <span className="badge badge-plain">shown for now</span> : null}
      </div>
      {head.file === undefined ? (
        <HeadValue head={head} />
      ) : (
        <FileValue id={id} entryKey={entryKey} file={head.file} version={head.hash} />
      )}
      {onKeep === undefined ? null : (
        <button type="button" className="button button-primary" disabled={isBusy} onClick={onKeep}>
          {head.value === undefined ? "Keep it deleted" : "Keep this"}
        </button>
      )}
    </li>
  );
}

export function HeadValue({ head }: { readonly head: Head }): ReactNode {
  if (head.value === undefined) return <p className="muted">removed</p>;
  if (head.file !== undefined) return <p className="mono">{fileText(head.file)}</p>;
  return (
    <pre className="head-value" tabIndex={0} aria-label={`Value of ${sizeText(head.value.length)}`}>
      {writeBytes(head.value, naturalForm(head.value))}
    </pre>
  );
}
