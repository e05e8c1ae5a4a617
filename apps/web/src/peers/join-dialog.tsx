/** Joins a store with an invite and shows the progress. */
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from "react";
import { daemon } from "@lattice/proto";
import { isCancelled } from "../connection/call-problem.ts";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { toHex } from "../text/hex.ts";
import { countOf } from "../text/numbers.ts";
import { sentence } from "../text/sentence.ts";

const { JoinProgress_Stage: Stage } = daemon;

export function JoinDialog({ onClose }: { readonly onClose: () => void }): ReactNode {
  const [token, setToken, forget] = useKept("join.token", "");
  const [progress, setProgress] = useState<daemon.JoinProgress>();
  const [error, setError] = useState<unknown>();
  const [isJoining, setIsJoining] = useState(false);
  const calling = useRef<AbortController>(undefined);
  useEffect(() => () => calling.current?.abort(), []);
  const open = ({ store }: daemon.JoinProgress): void => {
    onClose();
    if (store !== undefined) navigate(storePath(toHex(store.id), "data"));
  };
  const isDone = progress?.stage === Stage.DONE;
  const join = async (): Promise<void> => {
    calling.current = new AbortController();
    const { signal } = calling.current;
    setError(undefined);
    setProgress(undefined);
    setIsJoining(true);
    try {
      let last: daemon.JoinProgress | undefined;
      for await (const step of lattice.node.join({ token: token.trim() }, { signal })) {
        setProgress(step);
        last = step;
      }
      forget();
      await queryClient.invalidateQueries({ queryKey: keys.stores });
      if (last?.warnings.length === 0) open(last);
    } catch (failure) {
      if (!isCancelled(failure)) setError(failure);
    } finally {
      setIsJoining(false);
    }
  };
  const change = (text: string): void => {
    setToken(text);
    setError(undefined);
    setProgress(undefined);
  };
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (isDone) open(progress);
    else void join();
  };
  return (
    <Dialog title="Join a store" onClose={onClose}>
      <form onSubmit={onSubmit}>
        <div className="field">
          <label htmlFor="join-token">Invite or link</label>
          <textarea
            id="join-token"
            className="mono"
            rows={4}
            spellCheck={false}
            placeholder="lattice1…"
            value={token}
            readOnly={isJoining || isDone}
            onChange={(event) => change(event.target.value)}
          />
          <p className="field-help">To get one, ask an admin of the store to choose Invite under Members.</p>
        </div>
        {isJoining ? <Notice kind="note">{progressText(progress)}</Notice> : null}
        {isDone && !isJoining ? <Notice kind="success">You have joined the store.</Notice> : null}
        {progress?.warnings.map((text) => (
          <Notice key={text} kind="warning">
            {sentence(text)}
          </Notice>
        ))}
        <Problem what="Could not join the store" error={error} />
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            variant="primary"
            isBusy={isJoining}
            disabled={!isDone && token.trim() === ""}
          >
            {isJoining ? "Joining…" : isDone ? "Open the store" : "Join"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

function progressText(progress: daemon.JoinProgress | undefined): string {
  if (progress === undefined || progress.stage <= Stage.CONNECTING)
    return "Looking for the device that invited you…";
  if (progress.stage === Stage.ADMITTED) return "You are a member. Fetching the data…";
  return `Fetching the data: ${countOf(progress.intentionCount, "change")} so far…`;
}
