/** Searches and browses the keys of a store or a cluster. The address has the search, the folder and the filter. */
import { useEffect, useMemo, useRef, useState, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { navigate, useParam } from "../routing/navigation.tsx";
import { fromTypedHex } from "../text/hex.ts";
import { countOf, countText } from "../text/numbers.ts";
import { folderOf, folderParam, foldersTo } from "./folder.ts";
import { keyLabel } from "./key-label.ts";
import { KeyRows, type RowParts } from "./key-rows.tsx";
import type { Found, KeyFilter, KeySource, SearchRequest } from "./key-source.ts";
import { useKeyPage, type KeyPage } from "./use-key-page.ts";
import "./keys.css";

const PAGE_ROWS = 100;
const START: Uint8Array = new Uint8Array(0);
const NOTHING_TEXTS = {
  "": "No keys",
  conflicts: "No conflicts",
  files: "No files",
  deleted: "No deleted keys",
};

interface KeyBrowserProps<Row extends Found> extends RowParts<Row> {
  readonly source: KeySource<Row>;
  /** The rows are read again whenever this changes. */
  readonly version: unknown;
  /** The filters that the source knows, with the content of their buttons. */
  readonly filters?: readonly { readonly name: KeyFilter; readonly label: ReactNode }[];
  readonly selected: Uint8Array | undefined;
  /** Should keep `location.search`. */
  readonly onSelect: (key: Uint8Array) => void;
  /** The selected key. It shows beside the list, or instead of it in a narrow window. */
  readonly children?: ReactNode;
}

export function KeyBrowser<Row extends Found>(props: KeyBrowserProps<Row>): ReactNode {
  const { source, version, filters = [], selected, onSelect, children } = props;
  const [text, setText] = useParam("q");
  const [folder] = useParam("folder");
  const [filter, setFilter] = useParam("filter");
  const only = filters.find(({ name }) => name === filter)?.name ?? "";
  const { request, pageIndex, turn } = usePagedRequest({ text, folder, only });
  const page = useKeyPage(source, request, version);
  const { list, detail, focusDetail } = useDetailFocus(selected);
  const isNothing = page.found.length === 0 && !page.isSearching && page.error === undefined;
  return (
    <div className={selected === undefined ? "keys" : "keys keys-open"}>
      <section ref={list} className="keys-list" aria-label="Keys">
        <div className="keys-tools">
          <label className="keys-search">
            <Icon name="search" />
            <input
              type="search"
              dir="auto"
              aria-label="Search keys and values"
              placeholder={folder === "" ? "Search keys and values" : "Search in this folder"}
              spellCheck={false}
              autoComplete="off"
              autoCapitalize="none"
              data-search=""
              value={text}
              onChange={(event) => setText(event.target.value)}
            />
          </label>
          {filters.length === 0 ? null : (
            <div className="chips" role="group" aria-label="Filters">
              {filters.map(({ name, label }) => (
                <button
                  key={name}
                  type="button"
                  aria-pressed={name === only}
                  onClick={() => setFilter(name === only ? "" : name)}
                >
                  {label}
                </button>
              ))}
            </div>
          )}
        </div>
        <Problem what="Could not read the keys" error={page.error} onRetry={page.retry} />
        <div className="keys-box" data-focus-home="" tabIndex={-1}>
          <div className="keys-bar">
            <FolderPath prefix={request.prefix} />
            <span className="keys-status muted" role="status">
              {statusText({ ...page, request }, pageIndex)}
            </span>
            {pageIndex === 0 && page.next === undefined ? null : (
              <span className="keys-pager">
                <Button
                  variant="quiet"
                  icon="left"
                  aria-label="Previous page"
                  isBusy={pageIndex === 0}
                  onClick={() => turn(undefined)}
                />
                <Button
                  variant="quiet"
                  icon="right"
                  aria-label="Next page"
                  isBusy={page.next === undefined || page.isSearching}
                  onClick={() => turn(page.next)}
                />
              </span>
            )}
          </div>
          <KeyRows
            {...props}
            page={page}
            onOpenFolder={openFolder}
            onMore={() => turn(page.next)}
            onSelect={(key) => {
              onSelect(key);
              focusDetail();
            }}
          />
          {isNothing ? <Nothing request={request} /> : null}
          {text === "" || page.next !== undefined ? null : (
            <p className="keys-scope muted">Search finds files and large values only by their key.</p>
          )}
        </div>
      </section>
      {selected === undefined ? null : (
        <section ref={detail} className="keys-detail" aria-label="Selected key" tabIndex={-1}>
          {children}
        </section>
      )}
    </div>
  );
}

/** Cursors lead only forward, so those of the earlier pages are kept. `turn(undefined)` goes back. */
function usePagedRequest({ text, folder, only }: Pick<SearchRequest, "text" | "only"> & { folder: string }) {
  const first = useMemo<SearchRequest>(() => {
    const folders = text === "" && only === "";
    return { text, prefix: folderOf(folder), only, folders, limit: PAGE_ROWS, cursor: START };
  }, [text, folder, only]);
  const [turned, setTurned] = useState<{ first: SearchRequest; cursors: readonly Uint8Array[] }>();
  const cursors = turned?.first === first ? turned.cursors : [];
  const cursor = cursors.at(-1) ?? START;
  return {
    request: useMemo(() => ({ ...first, cursor }), [first, cursor]),
    pageIndex: cursors.length,
    turn: (next: Uint8Array | undefined) =>
      setTurned({ first, cursors: next === undefined ? cursors.slice(0, -1) : [...cursors, next] }),
  };
}

/** Moves the focus to a key that opens, and back to its row when it closes. */
function useDetailFocus(selected: Uint8Array | undefined) {
  const list = useRef<HTMLElement>(null);
  const detail = useRef<HTMLElement>(null);
  const hex = selected === undefined ? undefined : toHex(selected);
  const before = useRef(hex);
  const focusDetail = (): void => {
    if (detail.current?.contains(document.activeElement) === false) detail.current.focus();
  };
  useEffect(() => {
    if (hex === before.current) return;
    if (hex !== undefined) focusDetail();
    else {
      const row = list.current?.querySelector<HTMLElement>(`[data-row="${before.current}"] .keys-name`);
      (row ?? list.current?.querySelector<HTMLElement>(".keys-box"))?.focus();
    }
    before.current = hex;
  }, [hex]);
  return { list, detail, focusDetail };
}

/** Adds a step to the browser's history, so that Back leaves the folder. */
function openFolder(prefix: Uint8Array, { dropsSearch = false } = {}): void {
  const url = new URL(location.href);
  if (prefix.length === 0) url.searchParams.delete("folder");
  else url.searchParams.set("folder", folderParam(prefix));
  if (dropsSearch) url.searchParams.delete("q");
  navigate(url.pathname + url.search);
}

function FolderPath({ prefix }: { readonly prefix: Uint8Array }): ReactNode {
  const folders = foldersTo(prefix).map((folder) => ({ ...folder, label: keyLabel(folder.name) }));
  return (
    <nav className="keys-path" aria-label="Folders">
      {[{ prefix: START, label: "All keys" }, ...folders].map((folder, at) => (
        <button
          key={folder.prefix.length}
          type="button"
          aria-current={at === folders.length ? "location" : undefined}
          onClick={() => openFolder(folder.prefix)}
        >
          <UserText text={folder.label} clip />
        </button>
      ))}
    </nav>
  );
}

function statusText(page: KeyPage<Found>, pageIndex: number): string {
  const { found, next, request, isSearching, error } = page;
  if (error !== undefined) return "";
  if (isSearching) return request.folders ? "Loading…" : "Searching…";
  const start = pageIndex * PAGE_ROWS;
  if (found.length > 0 && (start > 0 || next !== undefined))
    return `${countText(start + 1)}–${countText(start + found.length)}`;
  return request.folders || start > 0 ? "" : countOf(found.length, "result");
}

function Nothing({ request }: { readonly request: SearchRequest }): ReactNode {
  const { text, prefix, only, cursor } = request;
  const bytes = /^0x./i.test(text) ? fromTypedHex(text) : undefined;
  if (cursor.length > 0) return <p className="empty">There are no more keys.</p>;
  return (
    <div className="empty">
      <p>
        {NOTHING_TEXTS[only]}
        {prefix.length === 0 ? "" : " in this folder"}
        {text === "" ? null : (
          <>
            {" "}
            contain “<UserText text={text} />”
          </>
        )}
        .
      </p>
      {prefix.length === 0 ? null : <Button onClick={() => openFolder(START)}>Look in all keys</Button>}
      {bytes === undefined ? null : (
        <Button onClick={() => openFolder(bytes, { dropsSearch: true })}>
          Show keys that start with these bytes
        </Button>
      )}
    </div>
  );
}
