import { useEffect, useState } from "react";
import { account } from "../../app.ts";
import { ActionForm, type Values } from "../action-form.tsx";
import { download } from "../ui/download.ts";
import { Icon } from "../ui/icon.tsx";
import { toast } from "../ui/toast.ts";
import { PhraseField } from "./phrase-field.tsx";

/** Shows the phrase, and then has it typed back without the words in sight. */
export function SaveWords() {
  const [phrase, setPhrase] = useState<string>();
  const [isKept, setKept] = useState(false);
  useEffect(() => void account.showPhrase().then(setPhrase), []);

  async function confirm(values: Values) {
    await account.confirmPhrase(values.phrase);
    toast("Your words now sign you in.");
  }

  if (phrase === undefined) return <progress aria-label="Loading" />;
  if (!isKept)
    return (
      <>
        <Words phrase={phrase} />
        <button className="primary" onClick={() => setKept(true)}>
          I have saved them
        </button>
      </>
    );
  return (
    <>
      <p>Enter the words from your copy. This device then forgets them.</p>
      <ActionForm button="Check the words" action={confirm}>
        <PhraseField offersPasskey={false} />
      </ActionForm>
      <button className="quiet" onClick={() => setKept(false)}>
        Show them again
      </button>
    </>
  );
}

/** The device has deleted a saved phrase, so only a passkey can show it. */
export function ShowWords() {
  const [phrase, setPhrase] = useState<string>();

  async function show() {
    const found = await account.phraseFromPasskey();
    // The user may have chosen the passkey of another account, or of an older phrase.
    await account.confirmPhrase(found);
    setPhrase(found);
  }

  if (phrase !== undefined) return <Words phrase={phrase} />;
  return (
    <ActionForm button="Use a passkey" icon="key" action={show}>
      <p>
        Your passkey holds twelve words, which also sign you in without it. Make sure that nobody sees your
        screen.
      </p>
    </ActionForm>
  );
}

function Words({ phrase }: { phrase: string }) {
  const file = new Blob([`Recovery phrase for ${location.origin}\n\n${phrase}\n`], { type: "text/plain" });
  return (
    <>
      <p>
        These words sign you in to {location.hostname}. Keep them away from this device. Anyone who has them
        can act as you.
      </p>
      <ol className="words" translate="no">
        {phrase.split(" ").map((word, at) => (
          <li key={at}>{word}</li>
        ))}
      </ol>
      <div className="buttons">
        <button onClick={() => void navigator.clipboard.writeText(phrase).then(() => toast("Copied."))}>
          <Icon name="copy" /> Copy
        </button>
        <button onClick={() => download(`${document.title}-recovery-phrase.txt`, file)}>
          <Icon name="download" /> Download
        </button>
        <button onClick={() => print()}>
          <Icon name="print" /> Print
        </button>
      </div>
    </>
  );
}
