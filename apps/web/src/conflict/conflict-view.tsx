/** Shows the versions of a key that is in conflict, and the ways to resolve it. */
import { useMutation, useQuery } from "@tanstack/react-query";
import { Fragment, useState, type ReactNode } from "react";
import { compareBytes, equalBytes, toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { keys } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Lead } from "../parts/lead.tsx";
import { LoadingUntil } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { countOf } from "../text/numbers.ts";
import { commonVersion, readHistory } from "../value/ancestry.ts";
import { DownloadButton } from "../value/download-button.tsx";
import type { ConflictsReply, Head } from "../value/kv-messages.ts";
import type { OpenKey } from "../value/open-key.ts";
import { andReload, restoreVersion } from "../value/undo.ts";
import { useAuthorOf, type Author } from "../value/use-author-of.ts";
import { conditionOf, type ValueDraft } from "../value/value-draft.ts";
import { textOf } from "../value/value-kind.ts";
import { VersionView } from "../value/version-view.tsx";
import "./conflict.css";

const NAMED_COUNT_MAX = 4;
const PAGE_CONFLICTS = 100;

interface ConflictViewProps {
  readonly of: OpenKey;
  /** Undefined while the key has a draft. */
  readonly onCombine: ((draft: ValueDraft) => void) | undefined;
  /** The editor. It keeps its place, and so its cursor, when a conflict comes or goes. */
  readonly children: ReactNode;
}

/** Stays after the conflict, to say how it ended and to lead to the next one. */
export function ConflictView({ of, onCombine, children }: ConflictViewProps): ReactNode {
  const { id, heads, mayWrite, focusTitle } = of;
  const authorOf = useAuthorOf(id);
  const isOpen = heads.length > 1;
  const [wasOpen, setWasOpen] = useState(isOpen);
  if (isOpen && !wasOpen) setWasOpen(true);
  const versions = heads.toSorted((a, b) => Number(authorOf(b).isSelf) - Number(authorOf(a).isSelf));
  const search = useQuery({ ...commonQuery(of), enabled: isOpen });
  const { data: common, isPending: isSearching } = search;
  // `Resolve` has no condition, so it would also replace a version that has just arrived.
  const keep = useMutation({
    mutationFn: (kept: Head) => andReload(id, restoreVersion(of, kept)),
    onSuccess: focusTitle,
  });
  const combine = useMutation({
    mutationFn: async () => {
      const { combineTexts } = await import("./combine.ts");
      const texts = versions.flatMap((version) => textOf(version) ?? []);
      const { text, note } = combineTexts(textOf(common ?? undefined), texts);
      const leftOut = texts.length < heads.length ? " Deletions, files and binary values are left out." : "";
      onCombine?.({ text, note: note + leftOut, over: conditionOf(heads) });
    },
  });
  const mayDecide = mayWrite && onCombine !== undefined;
  const hasText = isOpen && heads.some((head) => textOf(head) !== undefined);
  const isMarked = hasText && textOf(common ?? undefined) !== undefined;
  return (
    <>
      {isOpen ? (
        <Lead
          tone="warning"
          note={isMarked ? "The marks show what changed since the common version." : undefined}
        >
          <Sentence authors={versions.map(authorOf)} />
        </Lead>
      ) : wasOpen && onCombine !== undefined && !keep.isError ? (
        <Notice kind="success" actions={<NextConflict of={of} />}>
          The conflict is resolved.
        </Notice>
      ) : null}
      {children}
      <Problem
        what="Your choice was not saved"
        error={keep.error}
        actions={<Button onClick={keep.reset}>Close</Button>}
      />
      {isOpen ? (
        <>
          <LoadingUntil what="the versions" queries={[search]} />
          <ul className="conflict-sides" aria-label="Versions in conflict">
            {versions.map((version) => (
              <Side
                key={toHex(version.hash)}
                of={of}
                version={version}
                common={common ?? undefined}
                author={authorOf(version)}
              >
                {mayDecide ? (
                  <Button isBusy={keep.isPending} onClick={() => keep.mutate(version)}>
                    <KeepLabel version={version} author={authorOf(version)} />
                  </Button>
                ) : null}
              </Side>
            ))}
          </ul>
          <Problem what="Could not combine the versions" error={combine.error} />
          <div className="value-actions">
            {mayDecide && hasText ? (
              <Button
                variant="primary"
                isBusy={isSearching || combine.isPending}
                onClick={() => combine.mutate()}
              >
                Combine…
              </Button>
            ) : null}
            <NextConflict of={of} />
          </div>
        </>
      ) : null}
    </>
  );
}

/** The common version of the same writes never changes, so writes to the store do not reload it. */
function commonQuery({ id, methods, key, heads }: OpenKey) {
  const hashes = conditionOf(heads);
  return {
    queryKey: ["common-version", id, toHex(key), hashes],
    queryFn: async ({ signal }: { readonly signal: AbortSignal }) =>
      (await commonVersion(readHistory(methods, key, { signal }), hashes)) ?? null,
    staleTime: Number.POSITIVE_INFINITY,
  };
}

function Sentence({ authors }: { readonly authors: readonly Author[] }): ReactNode {
  const named = authors.length > NAMED_COUNT_MAX ? authors.slice(0, NAMED_COUNT_MAX - 1) : authors;
  const names = named.map(({ name }) => name);
  if (named !== authors) names.push(countOf(authors.length - named.length, "other"));
  return (
    <>
      {names.map((name, at) => (
        <Fragment key={at}>
          {at === 0 ? "" : at === names.length - 1 ? " and " : ", "}
          <UserText text={name} />
        </Fragment>
      ))}{" "}
      changed this without seeing each other's change
    </>
  );
}

function KeepLabel({ version, author }: Pick<SideProps, "version" | "author">): ReactNode {
  if (version.value === undefined) return "Keep it deleted";
  if (author.isSelf) return "Keep mine";
  return (
    <span>
      Keep <UserText text={author.name} />
      's
    </span>
  );
}

interface SideProps {
  readonly of: OpenKey;
  readonly version: Head;
  readonly common: Head | undefined;
  readonly author: Author;
  readonly children: ReactNode;
}

function Side({ of, version, common, author, children }: SideProps): ReactNode {
  return (
    <li className="conflict-side">
      <div className="conflict-author">
        <h3>
          <UserText text={author.name} />
        </h3>
        <span className="muted">
          <Ago ms={hlcToMs(version.timestamp)} />
        </span>
        {version === of.heads[0] ? (
          <span
            className="badge badge-plain"
            title="Apps and the command line get this version until somebody decides"
          >
            in use for now
          </span>
        ) : null}
      </div>
      <VersionView of={of} version={version} before={common} />
      <div className="value-actions">
        {children}
        {textOf(version) === undefined ? <DownloadButton of={of} version={version} /> : null}
      </div>
    </li>
  );
}

/** Links to the next key in conflict, or from the last one to the first. Shows nothing if there is no other. */
function NextConflict({ of: { id, methods, key } }: { readonly of: OpenKey }): ReactNode {
  const { data } = useQuery({
    queryKey: [...keys.store(id), "next-conflict"],
    queryFn: ({ signal }) => methods.call<ConflictsReply>("Conflicts", { limit: PAGE_CONFLICTS }, { signal }),
  });
  const others = data?.conflicts.filter((conflict) => !equalBytes(conflict.key, key)) ?? [];
  const next = others.find((conflict) => compareBytes(conflict.key, key) > 0) ?? others[0];
  if (next === undefined) return null;
  return (
    <Link className="button" to={storePath(id, "data", toHex(next.key)) + location.search}>
      Next conflict <Icon name="right" />
    </Link>
  );
}
