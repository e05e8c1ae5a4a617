import { useInfiniteQuery, useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { keys, useMemberNames } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { Hash } from "../parts/hash.tsx";
import { Identity } from "../parts/identity.tsx";
import { Problem } from "../parts/notice.tsx";
import { Time } from "../parts/time.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { toHex } from "../text/hex.ts";
import { hlcToMs } from "../text/times.ts";
import { HeadValue } from "../conflict/conflict-view.tsx";
import { keyQuery } from "./key-query.ts";
import type { Head, HistoryReply } from "./kv-messages.ts";
import { conditionOf } from "./value-draft.ts";

const PAGE_WRITES = 20;

interface KeyHistoryProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly entryKey: Uint8Array;
  /** Undefined until they are loaded. */
  readonly heads: readonly Head[] | undefined;
}

export function KeyHistory({ id, methods, entryKey, heads }: KeyHistoryProps): ReactNode {
  const names = useMemberNames(id);
  const { data, error, hasNextPage, fetchNextPage, isFetchingNextPage, refetch } = useInfiniteQuery({
    queryKey: [...keyQuery(id, entryKey), "history"],
    queryFn: ({ pageParam, signal }) =>
      methods.call<HistoryReply>(
        "History",
        { key: entryKey, limit: PAGE_WRITES, cursor: pageParam },
        { signal },
      ),
    initialPageParam: new Uint8Array(0),
    getNextPageParam: ({ next }) => (next.length === 0 ? undefined : (next as Uint8Array<ArrayBuffer>)),
  });
  const writes = data?.pages.flatMap((page) => page.writes) ?? [];
  const { mayWrite } = useStoreAccess(id);
  const hashes = heads?.map(({ hash }) => toHex(hash));
  const mayRestore = ({ hash, value }: Head): boolean =>
    mayWrite && value !== undefined && hashes !== undefined && !hashes.includes(toHex(hash));
  return (
    <section className="key-history" aria-labelledby="key-history-title">
      <h3 id="key-history-title">All writes</h3>
      <Problem error={error} onRetry={() => void refetch()} />
      {data !== undefined && writes.length === 0 ? <p className="muted">None.</p> : null}
      <ol className="write-list">
        {writes.map((write) => (
          <li key={toHex(write.hash)}>
            <div className="write-who">
              <Time ms={hlcToMs(write.timestamp)} />
              <Identity publicKey={write.author} name={names.get(toHex(write.author))} />
              <Hash bytes={write.hash} what="the hash of this write" />
              {write.cut ? <span className="badge badge-bad">cut by a revocation</span> : null}
            </div>
            <HeadValue head={write} />
            {mayRestore(write) ? (
              <RestoreButton id={id} methods={methods} entryKey={entryKey} heads={heads} write={write} />
            ) : null}
          </li>
        ))}
      </ol>
      {hasNextPage ? (
        <button
          type="button"
          className="button"
          disabled={isFetchingNextPage}
          onClick={() => void fetchNextPage()}
        >
          Show older
        </button>
      ) : null}
    </section>
  );
}

/** Restores the version only if the key still has the values that the user has seen. */
function RestoreButton({
  id,
  methods,
  entryKey,
  heads = [],
  write,
}: KeyHistoryProps & { readonly write: Head }): ReactNode {
  const restore = useMutation({
    mutationFn: () =>
      methods.call("Restore", { key: entryKey, version: toHex(write.hash), if: conditionOf(heads) }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  return (
    <div>
      <button type="button" className="button" disabled={restore.isPending} onClick={() => restore.mutate()}>
        {restore.isPending ? "Restoring…" : "Restore"}
      </button>
      <Problem what="Could not restore this version" error={restore.error} />
    </div>
  );
}
