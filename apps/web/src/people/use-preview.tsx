/**
 * Runs the dry run of a change of roles, and asks for the recovery phrase if the node needs it.
 *
 * The phrase lives only in the state of the dialog. It is not part of a query's key, data or error.
 */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { adviceIn, LatticeError, reasonOf } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import { Button } from "../parts/button.tsx";
import { Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { PhraseField } from "./phrase-field.tsx";

/** The member can still write while the dialog is open. */
const POLL_MS = 3_000;

interface PreviewOptions {
  readonly id: string;
  /** Everything that the outcome depends on, except the phrase. */
  readonly inputs: readonly unknown[];
  readonly isEnabled: boolean;
  readonly dryRun: (phrase: string | undefined) => Promise<daemon.RoleReply>;
  /** One sentence that says why the rank of this device is too low. */
  readonly whyPhrase: string;
}

export interface Preview {
  /** While other inputs load, this is the reply for the previous ones. */
  readonly reply: daemon.RoleReply | undefined;
  /** Whether `reply` is for the present inputs. */
  readonly isCurrent: boolean;
  /** Set once the node has accepted it. */
  readonly phrase: string | undefined;
  /** The question for the phrase, an error, or a sign of loading. */
  readonly status: ReactNode;
}

export function usePreview({ id, inputs, isEnabled, dryRun, whyPhrase }: PreviewOptions): Preview {
  const [phrase, setPhrase] = useState<string>();
  const query = useQuery({
    // A dry run syncs, which reloads all queries of the store. So it must not be one of them.
    queryKey: ["dry run", id, ...inputs, phrase !== undefined],
    queryFn: () =>
      dryRun(phrase).catch((error: unknown) => {
        // As data, the answer stays during the next poll, and so does the half-typed phrase.
        if (phrase === undefined && needsPhrase(error)) return "needs phrase" as const;
        throw error;
      }),
    enabled: isEnabled,
    refetchInterval: ({ state }) => (isRefusal(state.error) ? false : POLL_MS),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const reply = query.data === "needs phrase" ? undefined : query.data;
  const isAsking = query.data === "needs phrase" && phrase === undefined;
  const status = (
    <>
      {isAsking ? <AskPhrase why={whyPhrase} check={dryRun} onAccepted={setPhrase} /> : null}
      {phrase === undefined ? null : <Notice kind="success">The recovery phrase is correct.</Notice>}
      <Problem
        what={isRefusal(query.error) ? "Not allowed" : "Could not check what would happen"}
        error={query.error}
      />
      {query.isFetching && reply === undefined && !isAsking && query.error === null ? (
        <Loading what="what would happen" />
      ) : null}
    </>
  );
  const isCurrent = isEnabled && reply !== undefined && query.isSuccess && !query.isPlaceholderData;
  return { reply, isCurrent, phrase, status };
}

function isRefusal(error: unknown): boolean {
  return error instanceof LatticeError && error.code === "permission-denied";
}

function needsPhrase(error: unknown): boolean {
  return adviceIn(reasonOf(error)).some(({ kind }) => kind === "give-phrase");
}

interface AskPhraseProps {
  readonly why: string;
  readonly check: (phrase: string) => Promise<unknown>;
  readonly onAccepted: (phrase: string) => void;
}

function AskPhrase({ why, check, onAccepted }: AskPhraseProps): ReactNode {
  const [typed, setTyped] = useState("");
  const [error, setError] = useState<unknown>();
  const [isChecking, setChecking] = useState(false);
  const submit = (): void => {
    if (isChecking || typed.trim() === "") return;
    setChecking(true);
    void check(typed)
      .then(() => onAccepted(typed), setError)
      .finally(() => setChecking(false));
  };
  const change = (text: string): void => {
    setTyped(text);
    setError(undefined);
  };
  return (
    <div className="stack">
      <Notice kind="note">{why} Enter your recovery phrase to continue.</Notice>
      <PhraseField value={typed} onChange={change} onEnter={submit} readOnly={isChecking} />
      <Problem error={error} />
      <div className="button-row">
        <Button variant="primary" isBusy={isChecking} disabled={typed.trim() === ""} onClick={submit}>
          Check the phrase
        </Button>
      </div>
    </div>
  );
}
