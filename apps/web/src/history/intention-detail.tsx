/** Shows an intention as a sentence, with links to its parents and children. Its raw form is under Advanced. */
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { lattice } from "../connection/lattice.ts";
import { Hash } from "../parts/hash.tsx";
import { Icon } from "../parts/icon.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Time } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { naturalForm, writeBytes } from "../text/bytes-text.ts";
import { countText, sizeText } from "../text/numbers.ts";
import { shownText } from "../text/shown-text.ts";
import { parentsOf, type HistoryLayout } from "./layout.ts";
import { writeSentence } from "./write-sentence.ts";

export interface IntentionDetailProps {
  readonly id: string;
  /** In hex. */
  readonly intentionId: string;
  readonly layout: HistoryLayout;
  readonly onSelect: (index: number) => void;
  readonly onClose: () => void;
}

export function IntentionDetail({
  id,
  intentionId,
  layout,
  onSelect,
  onClose,
}: IntentionDetailProps): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: ["intention", id, intentionId],
    queryFn: ({ signal }) => lattice.store.intention({ store: id, prefix: intentionId }, { signal }),
    staleTime: 10_000,
  });
  const index = layout.indexById.get(intentionId) ?? -1;
  const shown = data ?? layout.intentions[index];
  return (
    <aside className="detail" aria-label="Selected write">
      <header className="detail-head">
        <h2>
          <UserText text={shown === undefined ? "Write" : writeSentence(shown)} />
        </h2>
        <button
          type="button"
          className="button button-quiet button-icon"
          aria-label="Close"
          onClick={onClose}
        >
          <Icon name="close" />
        </button>
      </header>
      <Problem what="This write could not be read" error={error} onRetry={() => void refetch()} />
      {shown === undefined ? null : (
        <p className="muted">
          <Time ms={hlcToMs(shown.timestamp)} />
        </p>
      )}
      {shown === undefined || shown.note === "" ? null : (
        <Notice kind="warning">
          {shown.cut ? "No effect: " : ""}
          {shownText(shown.note)}
        </Notice>
      )}
      <Links
        title="Follows"
        ids={shown === undefined ? [] : parentsOf(shown)}
        layout={layout}
        onSelect={onSelect}
      />
      <Links title="Followed by" ids={childrenOf(layout, index)} layout={layout} onSelect={onSelect} />
      <details className="detail-advanced">
        <summary>Advanced</summary>
        {data === undefined ? null : <Facts intention={data} />}
      </details>
    </aside>
  );
}

function Facts({ intention }: { readonly intention: daemon.IntentionInfo }): ReactNode {
  return (
    <>
      <p className="detail-summary break">{shownText(intention.summary || intention.kind)}</p>
      <dl className="facts">
        <div>
          <dt>Sequence number</dt>
          <dd>{countText(intention.seq)}</dd>
        </div>
        <div>
          <dt>Kind</dt>
          <dd>{intention.kind}</dd>
        </div>
        <div>
          <dt>Size</dt>
          <dd>{sizeText(intention.bodyBytes)}</dd>
        </div>
        <div className="fact-wide">
          <dt>Accepted here</dt>
          <dd>
            {intention.witnessSeq === 0n ? (
              "not yet: it is held back"
            ) : (
              <>
                <Time ms={Number(intention.witnessedMs)} />, log position {countText(intention.witnessSeq)}
              </>
            )}
          </dd>
        </div>
        <div className="fact-wide">
          <dt>Hash</dt>
          <dd>
            <Hash bytes={intention.id} what="the hash" />
          </dd>
        </div>
      </dl>
      {intention.payload.length === 0 ? null : <Payload bytes={intention.payload} />}
    </>
  );
}

interface LinksProps {
  readonly title: string;
  readonly ids: readonly string[];
  readonly layout: HistoryLayout;
  readonly onSelect: (index: number) => void;
}

function Links({ title, ids, layout, onSelect }: LinksProps): ReactNode {
  if (ids.length === 0) return null;
  return (
    <section className="detail-links">
      <h3>{title}</h3>
      <ul>
        {ids.map((linked) => {
          const index = layout.indexById.get(linked);
          const intention = index === undefined ? undefined : layout.intentions[index];
          return (
            <li key={linked}>
              {index === undefined || intention === undefined ? (
                <span className="muted">an older write</span>
              ) : (
                <button type="button" className="link-button" onClick={() => onSelect(index)}>
                  <UserText text={writeSentence(intention)} clip />
                </button>
              )}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function childrenOf({ intentions, edgeChild, edgeParent }: HistoryLayout, index: number): readonly string[] {
  const children: string[] = [];
  edgeParent.forEach((parent, edge) => {
    if (parent === index) children.push(toHex(intentions[edgeChild[edge]!]!.id));
  });
  return children;
}

function Payload({ bytes }: { readonly bytes: Uint8Array }): ReactNode {
  return (
    <pre className="payload" role="group" tabIndex={0} aria-label="The payload">
      {writeBytes(bytes, naturalForm(bytes))}
    </pre>
  );
}
