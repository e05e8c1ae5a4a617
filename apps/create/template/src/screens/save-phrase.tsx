import { useState } from "react";
import { account } from "../app.ts";
import { ActionForm, PhraseInput } from "./action-form.tsx";

/** Shows the phrase, and then has it typed back without the words in sight. */
export function SavePhrase() {
  const [phrase, setPhrase] = useState<string>();
  const [isCopied, setCopied] = useState(false);
  const show = async () => {
    setPhrase(await account.showPhrase());
    setCopied(false);
  };
  if (phrase === undefined) return <ActionForm button="Show my recovery phrase" action={show} />;
  return (
    <section aria-label="Your recovery phrase">
      {isCopied ? (
        <ActionForm button="Check" action={(values) => account.confirmPhrase(values.phrase)}>
          <PhraseInput />
          <button type="button" className="plain" onClick={() => setCopied(false)}>
            Back
          </button>
        </ActionForm>
      ) : (
        <>
          <p>
            Write these words down, and keep them away from your devices. Anyone who has them can act as you.
          </p>
          <ol className="words" translate="no">
            {phrase.split(" ").map((word, at) => (
              <li key={at}>{word}</li>
            ))}
          </ol>
          <button onClick={() => setCopied(true)}>I have written them down</button>
        </>
      )}
    </section>
  );
}
