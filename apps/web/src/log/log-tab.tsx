/** Shows the end of a log and appends entries. */
import { useMutation, useQuery } from "@tanstack/react-query";
import { useVirtualizer } from "@tanstack/react-virtual";
import { useEffect, useLayoutEffect, useMemo, useRef, useState, type FormEvent, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { keys, useMemberNames } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { matching, useSearch } from "../data/use-search.ts";
import { BytesField, type BytesDraft } from "../fields/bytes-field.tsx";
import { UnsavedDraft } from "../fields/unsaved-draft.tsx";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Identity } from "../parts/identity.tsx";
import { Lead } from "../parts/lead.tsx";
import { Loading, LoadingUntil } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { SearchStatus } from "../parts/search-status.tsx";
import { changeKept, useKept } from "../inputs/use-kept.ts";
import { UserText } from "../parts/user-text.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { printableText, readBytes } from "../text/bytes-text.ts";
import { countOf } from "../text/numbers.ts";
import { timeText } from "../text/times.ts";
import { withEntries } from "./entry-run.ts";
import type { CountReply, LogEntry, ReadReply } from "./log-messages.ts";
import { useLogTail, type LogTail } from "./use-log-tail.ts";
import "./log.css";

const SEARCH_REQUEST = { reverse: true, limit: 2000 };
const LINE_PX = 30;
/** Distance to the end that still counts as the end. */
const END_PX = 24;

export function LogTab({ store, id, methods }: StoreTabProps): ReactNode {
  const tail = useLogTail(id, methods);
  const { mayWrite } = useStoreAccess(id);
  const [filter, setFilter] = useKept(`log.${id}.filter`, "");
  const count = useQuery({
    queryKey: [...keys.store(id), "count"],
    queryFn: ({ signal }) => methods.call<CountReply>("Count", {}, { signal }),
    refetchInterval: 3_000,
  });
  const { refetch: countAgain } = count;
  useEffect(() => void countAgain(), [tail.entries, countAgain]);
  const search = useSearch({
    ...{ id, methods, method: "Read", request: SEARCH_REQUEST, text: filter, textsOf },
    itemsOf: ({ entries }: ReadReply) => entries,
  });
  const found = search?.matches;
  // The end of the log adds the matches that arrive after the search has begun.
  const shown = useMemo(
    () => (found ? withEntries(found.toReversed(), matching(tail.entries, filter, textsOf)) : tail.entries),
    [found, tail.entries, filter],
  );
  return (
    <div className="log">
      <LoadingUntil what="the log" queries={[count]} />
      <Lead
        note={
          <span role="status">{tail.live.kind === "open" ? "" : "Not live: the node is unreachable."}</span>
        }
        actions={
          <input
            type="search"
            aria-label="Search the entries"
            placeholder="Search the entries"
            data-search=""
            value={filter}
            onChange={(event) => setFilter(event.target.value)}
          />
        }
      >
        <UserText text={storeTitle(store)} />{" "}
        {count.data?.count === 0n
          ? "is empty"
          : count.data && `has ${countOf(count.data.count, "entry", "entries")}`}
      </Lead>
      <Problem what="The log could not be read" error={tail.error} />
      {tail.live.kind === "failed" ? <Problem what="The log is not live" error={tail.live.error} /> : null}
      {search && <SearchStatus search={search} count={shown.length} nouns={["entry", "entries"]} />}
      {tail.isReady ? <LogLines id={id} tail={tail} entries={shown} isSearch={search !== undefined} /> : null}
      {!tail.isReady && tail.live.kind === "open" ? <Loading what="the entries" /> : null}
      {mayWrite ? (
        <AppendForm id={id} methods={methods} />
      ) : (
        <UnsavedDraft id={id} draftKey={entryDraftKey(id)} />
      )}
    </div>
  );
}

function textsOf({ content }: LogEntry): string[] {
  return [contentText(content)];
}

function contentText(content: Uint8Array): string {
  return printableText(content) ?? `0x${toHex(content)}`;
}

interface LogLinesProps {
  readonly id: string;
  readonly tail: LogTail;
  readonly entries: readonly LogEntry[];
  readonly isSearch: boolean;
}

function LogLines({ id, tail, entries, isSearch }: LogLinesProps): ReactNode {
  const names = useMemberNames(id);
  const scroller = useRef<HTMLDivElement>(null);
  const [isAtEnd, setIsAtEnd] = useState(true);
  const virtualizer = useVirtualizer({
    count: entries.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => LINE_PX,
    getItemKey: (index) => toHex(entries[index]!.hash),
    overscan: 10,
  });
  const unseen = useStayingAtEnd({ scroller, entries, isAtEnd, size: virtualizer.getTotalSize() });
  const onScroll = (): void => {
    const { scrollTop, scrollHeight, clientHeight } = scroller.current!;
    setIsAtEnd(scrollHeight - scrollTop - clientHeight < END_PX);
  };
  const toEnd = (): void => {
    setIsAtEnd(true);
    scroller.current!.scrollTop = scroller.current!.scrollHeight;
  };
  return (
    <div className="log-frame">
      <div
        ref={scroller}
        className="log-lines"
        role="log"
        aria-label="Entries"
        aria-live={isAtEnd ? "polite" : "off"}
        tabIndex={0}
        onScroll={onScroll}
      >
        {tail.hasOlder && !isSearch ? (
          <button
            type="button"
            className="button log-older"
            disabled={tail.isReadingOlder}
            onClick={tail.readOlder}
          >
            {tail.isReadingOlder ? "Reading…" : "Older entries"}
          </button>
        ) : null}
        {entries.length === 0 && !isSearch ? <p className="empty">Nothing yet.</p> : null}
        <div className="log-space" style={{ height: virtualizer.getTotalSize() }}>
          {virtualizer.getVirtualItems().map(({ index, start, key }) => {
            const entry = entries[index]!;
            return (
              <div
                key={key}
                ref={virtualizer.measureElement}
                data-index={index}
                className="log-line"
                style={{ transform: `translateY(${start}px)` }}
              >
                <time>{timeText(Number(entry.timeMs))}</time>
                <Identity publicKey={entry.author} name={names.get(toHex(entry.author))} />
                <span className="log-content" dir="auto">
                  {contentText(entry.content)}
                </span>
              </div>
            );
          })}
        </div>
      </div>
      {isAtEnd ? null : (
        <button type="button" className="button button-primary log-to-end" onClick={toEnd}>
          <Icon name="down" /> {unseen === 0 ? "Go to the end" : `${unseen} new`}
        </button>
      )}
    </div>
  );
}

interface StayingUse {
  readonly scroller: { readonly current: HTMLDivElement | null };
  readonly entries: readonly LogEntry[];
  readonly isAtEnd: boolean;
  readonly size: number;
}

/** Keeps the view at the end if it is there. Otherwise, returns the number of new entries. */
function useStayingAtEnd({ scroller, entries, isAtEnd, size }: StayingUse): number {
  const seen = useRef<LogEntry>(undefined);
  const last = entries.at(-1);
  useLayoutEffect(() => {
    if (!isAtEnd || scroller.current === null) return;
    seen.current = last;
    scroller.current.scrollTop = scroller.current.scrollHeight;
  }, [scroller, isAtEnd, last, size]);
  if (isAtEnd || seen.current === undefined) return 0;
  const at = entries.lastIndexOf(seen.current);
  return at < 0 ? 0 : entries.length - 1 - at;
}

const NOTHING: BytesDraft = { text: "", form: "text" };

export function entryDraftKey(id: string): string {
  return `log.${id}.append`;
}

function AppendForm({ id, methods }: { readonly id: string; readonly methods: StoreMethods }): ReactNode {
  const [draft, setDraft] = useKept<BytesDraft>(entryDraftKey(id), NOTHING);
  const content = readBytes(draft.text, draft.form);
  const append = useMutation({
    mutationFn: (sent: BytesDraft) => methods.call("Append", { content: readBytes(sent.text, sent.form) }),
    onSuccess: (_reply, sent) => {
      // The user may have begun the next entry.
      changeKept<BytesDraft>(entryDraftKey(id), (now) =>
        now.text.startsWith(sent.text) ? { ...now, text: now.text.slice(sent.text.length) } : now,
      );
      void queryClient.invalidateQueries({ queryKey: keys.store(id) });
    },
  });
  const hasContent = content !== undefined && content.length > 0;
  const send = (): void => {
    if (hasContent && !append.isPending) append.mutate(draft);
  };
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    send();
  };
  return (
    <form className="append-form" onSubmit={onSubmit}>
      <BytesField
        label="New entry"
        draft={draft}
        onChange={setDraft}
        mistake={content === undefined ? `this is not ${draft.form}` : undefined}
        onSubmit={send}
      />
      <Button type="submit" variant="primary" disabled={!hasContent} isBusy={append.isPending}>
        {append.isPending ? "Appending…" : "Append"}
      </Button>
      <Problem what="Could not append the entry" error={append.error} />
    </form>
  );
}
