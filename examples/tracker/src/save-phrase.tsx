import { useLive } from "@lattice/react";
import { useState } from "react";
import { app } from "./app.ts";
import { LineForm } from "./line-form.tsx";

const { account } = app;

/** The phrase brings the team and the private notes to another browser. */
export function SavePhrase() {
  const { state, isPhraseSaved } = useLive(account.status);
  const [phrase, setPhrase] = useState<string>();
  if (state !== "active" || isPhraseSaved) return null;
  return (
    <details className="note" onToggle={() => void account.showPhrase().then(setPhrase)}>
      <summary>Browsers can delete their data. Write down your recovery phrase.</summary>
      <p translate="no">{phrase}</p>
      <LineForm label="Type it back" action="Check" onSubmit={account.confirmPhrase} />
    </details>
  );
}
