/** Shown instead of the page if the user is not signed in. The address stays, so the user returns to the same place. */
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { cameByUsedLink, forgetPairingCode, usePairingCode } from "../connection/arrival.ts";
import { isSignedOut } from "../connection/call-problem.ts";
import { isOtherDevice } from "../connection/other-device.ts";
import { linkCommand, pair, signIn } from "../connection/session.ts";
import { useNodeStatus } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { usePageTitle } from "../parts/page-head.tsx";
import { TextField } from "../inputs/text-field.tsx";
import "./sign-in.css";

const NAME_LENGTH_MAX = 64;

/** Stays true until the node accepts a call. Each poll clears the error for a moment, which would empty the form. */
export function useIsSignedOut(): boolean {
  const { error, isSuccess } = useNodeStatus();
  const [wasOut, setWasOut] = useState(false);
  const isOut = isSignedOut(error) || (wasOut && !isSuccess);
  if (isOut !== wasOut) setWasOut(isOut);
  return isOut;
}

export function SignIn(): ReactNode {
  const code = usePairingCode();
  usePageTitle(isOtherDevice() ? "Pair this device" : "Sign in", { isSignedIn: false });
  return (
    <main className="sign-in">
      <h1 tabIndex={-1}>Lattice</h1>
      {isOtherDevice() ? <PairForm key={code} scanned={code} /> : <LinkForm />}
    </main>
  );
}

function LinkForm(): ReactNode {
  const [text, setText] = useState("");
  const command = useQuery({ queryKey: ["link command"], queryFn: linkCommand });
  return (
    <>
      {cameByUsedLink() && (
        <Notice kind="warning">
          This link was already used or has expired. Each works once, within a day.
        </Notice>
      )}
      <p>
        You are not signed in to this node. Open the link that it printed when it started, or get a new one:
      </p>
      <pre>
        <code>{command.isFetched ? command.data || "lattice node link" : "…"}</code>
      </pre>
      <EntryForm verb="Sign in" enter={() => signIn(text)}>
        <TextField
          label="Or paste the link, or the token from lattice.token"
          type="password"
          required
          value={text}
          onChange={setText}
        />
      </EntryForm>
    </>
  );
}

function PairForm({ scanned }: { readonly scanned: string }): ReactNode {
  const [code, setCode] = useState(scanned);
  const [name, setName] = useState(guessName);
  return (
    <>
      <p>
        This device is not paired. To get a code, open <strong>Devices</strong> on the machine that runs the
        node, or run this there, with the node’s <code>--data</code> if it has one:
      </p>
      <pre>
        <code>lattice node pair</code>
      </pre>
      <EntryForm verb="Pair this device" enter={() => pair({ code, name }).then(forgetPairingCode)}>
        <TextField
          label="Code"
          inputMode="numeric"
          autoComplete="one-time-code"
          required
          maxLength={NAME_LENGTH_MAX}
          value={code}
          onChange={setCode}
        />
        <TextField
          label="Name of this device"
          required
          maxLength={NAME_LENGTH_MAX}
          value={name}
          onChange={setName}
        />
      </EntryForm>
    </>
  );
}

interface EntryFormProps {
  readonly verb: string;
  readonly enter: () => Promise<void>;
  readonly children: ReactNode;
}

function EntryForm({ verb, enter, children }: EntryFormProps): ReactNode {
  const entering = useMutation({ mutationFn: enter, onSuccess: () => queryClient.resetQueries() });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    entering.mutate();
  };
  return (
    <form className="stack" onSubmit={onSubmit} onInput={() => entering.isError && entering.reset()}>
      {children}
      <Problem error={entering.error} />
      <Button type="submit" variant="primary" isBusy={entering.isPending}>
        {verb}
      </Button>
    </form>
  );
}

function guessName(): string {
  const { userAgent } = navigator;
  return (
    ["iPhone", "iPad", "Android", "Mac", "Windows", "Linux"].find((name) => userAgent.includes(name)) ?? ""
  );
}
