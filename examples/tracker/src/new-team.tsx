import { useJoin } from "@lattice/react";
import { useState, type SubmitEvent } from "react";
import { app } from "./app.ts";
import { LineForm } from "./line-form.tsx";

/** During development, that of the keeper beside Vite. A build takes it from `.env.production`. */
const OWN_TOKEN: string | undefined = import.meta.env.VITE_KEEPER_TOKEN;

/** Shown in a browser that has no team yet. */
export function NewTeam() {
  const { create, invite, decline, isJoining, isRetrying, error } = useJoin();
  const [name, setName] = useState("");
  const [token, setToken] = useState(OWN_TOKEN ?? "");

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void create({ name, token: token.trim() });
  }

  async function signIn(phrase: string) {
    for (const { text } of await app.recover({ phrase, keeper: token.trim() })) reportError(text);
  }

  if (invite !== undefined)
    return (
      <main className="new-team">
        <h1>Tracker</h1>
        <p role="status">
          {isRetrying ? "You join as soon as there is a connection." : (error?.message ?? "Joining…")}
        </p>
        <button onClick={decline}>Cancel</button>
      </main>
    );
  return (
    <main className="new-team">
      <h1>Tracker</h1>
      <p>Create a team, or open an invite link. Only its members can read its data.</p>
      <form onSubmit={submit}>
        <input
          aria-label="Team name"
          placeholder="Team name"
          required
          value={name}
          onChange={(event) => setName(event.target.value)}
        />
        {!OWN_TOKEN && (
          <input
            aria-label="Keeper token"
            placeholder="Keeper token"
            required
            value={token}
            onChange={(event) => setToken(event.target.value)}
          />
        )}
        <button disabled={isJoining}>Create</button>
      </form>
      <LineForm label="Recovery phrase" action="Sign in" onSubmit={signIn} />
    </main>
  );
}
