/** Lists the versions of a key, latest first. Each can be opened, downloaded and restored. */
import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { equalBytes, toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { sizeText } from "../text/numbers.ts";
import { DownloadButton } from "./download-button.tsx";
import { keyQuery } from "./key-query.ts";
import type { Head, HistoryReply } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";
import { restoreVersion, useUndoable } from "./undo.ts";
import { useAuthorOf } from "./use-author-of.ts";
import { conditionOf } from "./value-draft.ts";
import { VersionView } from "./version-view.tsx";

const PAGE_WRITES = 20;

export function VersionList({ of }: { readonly of: OpenKey }): ReactNode {
  const { id, methods, key, heads } = of;
  const titleId = useId();
  const authorOf = useAuthorOf(id);
  const { data, error, hasNextPage, fetchNextPage, isFetchingNextPage, refetch } = useInfiniteQuery({
    queryKey: [...keyQuery(id, key), "history", conditionOf(heads)],
    queryFn: ({ pageParam: cursor, signal }) =>
      methods.call<HistoryReply>(
        "History",
        { key, limit: PAGE_WRITES, cursor, supersedes: true },
        { signal },
      ),
    initialPageParam: new Uint8Array(0),
    getNextPageParam: ({ next }) => (next.length === 0 ? undefined : (next as Uint8Array<ArrayBuffer>)),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const writes = data?.pages.flatMap((page) => page.writes) ?? [];
  if (writes.length === 0 && error === null) return null;
  const replacedBy = ({ supersedes = [] }: Head): Head | undefined =>
    writes.find(({ hash }) => supersedes.some((older) => equalBytes(older, hash)));
  return (
    <section className="versions" aria-labelledby={titleId}>
      <h3 id={titleId}>Versions</h3>
      <Problem what="Could not list the versions" error={error} onRetry={() => void refetch()} />
      <ol className="rows">
        {writes.map((write) => (
          <VersionRow
            key={toHex(write.hash)}
            of={of}
            version={write}
            before={replacedBy(write)}
            author={authorOf(write).name}
          />
        ))}
      </ol>
      {hasNextPage ? (
        <Button isBusy={isFetchingNextPage} onClick={() => void fetchNextPage()}>
          Show older versions
        </Button>
      ) : null}
    </section>
  );
}

interface VersionRowProps {
  readonly of: OpenKey;
  readonly version: Head;
  readonly before: Head | undefined;
  readonly author: string;
}

function VersionRow({ of, version, before, author }: VersionRowProps): ReactNode {
  const { value, file, hash } = version;
  const [isOpen, setIsOpen] = useState(false);
  const restore = useUndoable(of, "Restored", () => restoreVersion(of, version));
  const isCurrent = of.heads.some((head) => equalBytes(head.hash, hash));
  const isFirst = version.supersedes?.length === 0;
  return (
    <li className="version">
      <div className="version-line">
        <button
          type="button"
          className="version-toggle"
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          <Icon name="right" />
          <span>
            <UserText text={author} /> {value === undefined ? "deleted" : isFirst ? "created" : "changed"} it{" "}
            <span className="muted">
              <Ago ms={hlcToMs(version.timestamp)} />
              {value === undefined ? "" : ` · ${sizeText(file?.size ?? value.length)}`}
            </span>
          </span>
        </button>
        {version.cut ? <span className="badge badge-bad">revoked</span> : null}
        {isCurrent ? <span className="badge badge-plain">current</span> : null}
        {of.mayWrite && !isCurrent && value !== undefined ? (
          <Button isBusy={restore.isPending} onClick={() => restore.mutate()}>
            Restore
          </Button>
        ) : null}
      </div>
      <Problem
        what="Could not restore this version"
        error={restore.error}
        actions={<Button onClick={restore.reset}>Close</Button>}
      />
      {isOpen ? (
        <div className="version-body">
          <VersionView of={of} version={version} before={before} />
          <DownloadButton of={of} version={version} />
        </div>
      ) : null}
    </li>
  );
}
