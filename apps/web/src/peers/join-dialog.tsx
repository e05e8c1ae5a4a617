/** Joins with an invite or with the link of an account, or recovers with a phrase, and shows the progress. */
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from "react";
import { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { isAccountLink, joinSteps } from "../account/join-steps.ts";
import { isCancelled } from "../connection/call-problem.ts";
import { isOtherDevice } from "../connection/other-device.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { CheckField } from "../inputs/check-field.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { PhraseField } from "../people/phrase-field.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { countOf } from "../text/numbers.ts";
import { sentence } from "../text/sentence.ts";

const { JoinProgress_Stage: Stage } = daemon;

interface JoinDialogProps {
  /** Asks for the recovery phrase from the start. */
  readonly isRecovery: boolean;
  readonly onClose: () => void;
}

export function JoinDialog({ isRecovery, onClose }: JoinDialogProps): ReactNode {
  const [kept, keep, forget] = useKept("join.token", "");
  const [token, setToken] = useState(kept);
  const [phrase, setPhrase] = useState(isRecovery ? "" : undefined);
  const [isOwnLink, setOwnLink] = useState(false);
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
      for await (const step of joinSteps({ token: token.trim(), phrase }, { signal })) {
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
  const startOver = (): void => {
    setError(undefined);
    setProgress(undefined);
  };
  const changeToken = (text: string): void => {
    setToken(text);
    // Words with spaces may be a phrase in the wrong field, which must not reach the browser's storage.
    if (/^\s*lattice(?!account|keeper)\S*\s*$/.test(text)) keep(text);
    else forget();
    startOver();
  };
  const changePhrase = (text: string | undefined): void => {
    setPhrase(text);
    startOver();
  };
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (isDone) open(progress);
    else void join();
  };
  return (
    <Dialog title={phrase === undefined ? "Join a team or store" : "Recover"} onClose={onClose}>
      <form onSubmit={onSubmit}>
        <div className="field">
          <label htmlFor="join-token">
            {phrase === undefined ? "Invite or link" : "Address of a keeper, or a link"}
          </label>
          <textarea
            id="join-token"
            className="mono"
            rows={4}
            spellCheck={false}
            placeholder={phrase === undefined ? "lattice2…" : "keeper.example.org"}
            value={token}
            readOnly={isJoining || isDone}
            onChange={(event) => changeToken(event.target.value)}
          />
          <p className="field-help">
            {phrase === undefined
              ? "Ask an admin to choose Invite under Members. If you are a member already, choose “Link a device” on the home page of your other device, or “Add a device” under Members for one store."
              : "The keeper of any of your teams brings back your account, and each team that has a reachable copy. So does another device of yours: give its address, or the link from its “Link a device”. For a store outside your account, ask a member for the “Link for returning members”."}
          </p>
        </div>
        {isAccountLink(token) && !isDone ? (
          <CheckField isChecked={isOwnLink} onChange={setOwnLink}>
            I have made this link myself. Its maker gets all teams that this device creates or joins
          </CheckField>
        ) : isDone || isOtherDevice() ? null : (
          <>
            <CheckField
              isChecked={phrase !== undefined}
              onChange={(isOn) => changePhrase(isOn ? "" : undefined)}
            >
              I have lost my devices, and have my recovery phrase
            </CheckField>
            {phrase === undefined ? null : (
              <PhraseField value={phrase} onChange={changePhrase} readOnly={isJoining} />
            )}
          </>
        )}
        {isJoining ? <Notice kind="note">{progressText(progress)}</Notice> : null}
        {isDone && !isJoining ? (
          <Notice kind="success">
            {progress.store ? "You have joined the store." : "This device is in your account."}
          </Notice>
        ) : null}
        {progress?.warnings.map((text) => (
          <Notice key={text} kind="warning">
            {sentence(text)}
          </Notice>
        ))}
        <Problem what="Could not join" error={error} />
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            variant="primary"
            isBusy={isJoining}
            disabled={
              !isDone &&
              (phrase === undefined
                ? token.trim() === "" || (isAccountLink(token) && !isOwnLink)
                : phrase.trim() === "")
            }
          >
            {isJoining
              ? "Joining…"
              : isDone
                ? progress.store
                  ? "Open it"
                  : "Done"
                : phrase === undefined
                  ? "Join"
                  : "Recover"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

function progressText(progress: daemon.JoinProgress | undefined): string {
  if (progress === undefined || progress.stage <= Stage.CONNECTING) return "Looking for a member…";
  if (progress.stage === Stage.ADMITTED) return "You are a member. Fetching the data…";
  return `Fetching the data: ${countOf(progress.intentionCount, "write")} so far…`;
}
