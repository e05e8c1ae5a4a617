/** The rows of one page of keys and folders. */
import { useLayoutEffect, useRef, type FocusEvent, type KeyboardEvent, type ReactNode } from "react";
import { equalBytes, toHex } from "@lattice/model/internal/bytes";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { countOf, countText, sizeText } from "../text/numbers.ts";
import { excerptLine, keyLabel, splitAtMatches } from "./key-label.ts";
import type { Found, SearchRequest } from "./key-source.ts";
import type { KeyPage } from "./use-key-page.ts";

/** What a kind of source adds to the row of a key. */
export interface RowParts<Row extends Found> {
  /** Facts such as the author and the time. */
  readonly meta?: (row: Row) => ReactNode;
  /** Usually a `Menu`. The label is the shortened key. */
  readonly actions?: (row: Row, label: string) => ReactNode;
  /** Covers the icon. */
  readonly picture?: (row: Row) => ReactNode;
}

interface KeyRowsProps<Row extends Found> extends RowParts<Row> {
  readonly page: KeyPage<Row>;
  readonly selected: Uint8Array | undefined;
  readonly onSelect: (key: Uint8Array) => void;
  readonly onOpenFolder: (prefix: Uint8Array) => void;
  readonly onMore: () => void;
}

export function KeyRows<Row extends Found>(props: KeyRowsProps<Row>): ReactNode {
  const { page, onMore } = props;
  const { list, onFocus } = useRowFocus(page);
  return (
    <ul ref={list} className="keys-rows" onFocus={onFocus} onKeyDown={moveFocus}>
      {page.found.map((row) => (
        <KeyRow key={rowId(row)} {...props} row={row} />
      ))}
      {page.next === undefined ? null : (
        <li key={toHex(page.next)} className="keys-more">
          <Button isBusy={page.isSearching} onClick={onMore}>
            Show the next keys
          </Button>
        </li>
      )}
    </ul>
  );
}

function KeyRow<Row extends Found>(props: KeyRowsProps<Row> & { readonly row: Row }): ReactNode {
  const { row, page, selected, onSelect, onOpenFolder, meta, actions, picture } = props;
  const { text, prefix } = page.request;
  const isFolder = row.keyCount !== undefined;
  const isSelected = !isFolder && selected !== undefined && equalBytes(selected, row.key);
  const name = row.key.length > prefix.length ? row.key.subarray(prefix.length) : row.key;
  return (
    <li className="keys-row" data-row={rowId(row)}>
      <span className={isFolder ? "keys-icon keys-icon-folder" : "keys-icon"}>
        <Icon name={isFolder ? "folder" : row.file !== undefined || row.binary ? "file" : "text"} />
        {isFolder ? null : picture?.(row)}
      </span>
      <span className="keys-title">
        <button
          type="button"
          className="keys-name"
          aria-current={isSelected ? "true" : undefined}
          onClick={() => (isFolder ? onOpenFolder(row.key) : onSelect(row.key))}
        >
          <Marked text={keyLabel(name, text)} sought={text} />
        </button>
        {row.conflicted === true ? <span className="badge badge-warn">Conflict</span> : null}
      </span>
      <span className="keys-preview">{previewOf(row, text)}</span>
      {isFolder ? null : (
        <>
          <span className="keys-meta">{meta?.(row)}</span>
          <span className="keys-actions">{actions?.(row, keyLabel(row.key))}</span>
        </>
      )}
    </li>
  );
}

function previewOf(row: Found, sought: string): ReactNode {
  if (row.keyCount !== undefined)
    return row.hasMoreKeys === true ? `${countText(row.keyCount)}+ keys` : countOf(row.keyCount, "key");
  if (row.deleted === true) return "Deleted";
  if (row.file !== undefined) return `File, ${sizeText(row.file.size)}`;
  if (row.binary) return sizeText(row.size);
  return row.size === 0n ? <i>Empty</i> : <Marked text={excerptLine(row.excerpt, sought)} sought={sought} />;
}

function Marked({ text, sought }: { readonly text: string; readonly sought: string }): ReactNode {
  return (
    <bdi>
      {splitAtMatches(text, sought).map((part, at) => (at % 2 === 0 ? part : <mark key={at}>{part}</mark>))}
    </bdi>
  );
}

/** A key may end in "/", like a folder. */
function rowId({ key, keyCount }: Found): string {
  return `${keyCount === undefined ? "" : "folder-"}${toHex(key)}`;
}

function namesIn(list: HTMLElement): HTMLElement[] {
  return [...list.querySelectorAll<HTMLElement>(".keys-name")];
}

function rowIndexOf(list: HTMLElement, target: EventTarget): number {
  return [...list.children].findIndex((row) => row.contains(target as Node));
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  // Events of an open menu arrive here too, although it is outside the list.
  const at = rowIndexOf(event.currentTarget, event.target);
  const names = namesIn(event.currentTarget);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: names.length - 1 }[event.key];
  if (at < 0 || to === undefined || event.defaultPrevented) return;
  event.preventDefault();
  names[to]?.focus();
}

/** If the focused row disappears, its successor gets the focus. Another page starts at its first row. */
function useRowFocus({ found, request }: KeyPage<Found>) {
  const list = useRef<HTMLUListElement>(null);
  const focused = useRef<{ row: Element; at: number; request: SearchRequest }>(undefined);
  useLayoutEffect(() => {
    list.current?.scrollTo(0, 0);
    // On a phone, the whole page scrolls instead of the list.
    if (request.cursor.length > 0) list.current?.firstElementChild?.scrollIntoView({ block: "nearest" });
  }, [request]);
  useLayoutEffect(() => {
    const last = focused.current;
    if (last === undefined || last.row.isConnected || list.current === null) return;
    focused.current = undefined;
    if (document.activeElement !== document.body) return;
    const names = namesIn(list.current);
    (names[last.request === request ? last.at : 0] ?? names.at(-1) ?? list.current.parentElement)?.focus();
  }, [found, request]);
  const onFocus = ({ currentTarget, target }: FocusEvent<HTMLElement>): void => {
    const at = rowIndexOf(currentTarget, target);
    if (at >= 0) focused.current = { row: currentTarget.children[at]!, at, request };
  };
  return { list, onFocus };
}
