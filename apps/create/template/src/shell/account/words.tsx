import { useEffect, useState } from "react";
import { account } from "../../app.ts";
import { ActionForm, type Values } from "../action-form.tsx";
import { download } from "../ui/download.ts";
import { Icon } from "../ui/icon.tsx";
import { toast } from "../ui/toast.ts";
import { PhraseField } from "./phrase-field.tsx";

/** For a phrase that is still on this device. */
export function SaveWords() {
  const [phrase, setPhrase] = useState<string>();
  useEffect(() => void account.showPhrase().then(setPhrase), []);
  return phrase === undefined ? <progress aria-label="Loading" /> : <KeepWords phrase={phrase} />;
}

/** The device has deleted a saved phrase, so only a passkey can show it. `onTried` is also called after a failure. */
export function ShowWords({ onTried }: { onTried?: () => void }) {
  const [phrase, setPhrase] = useState<string>();
  // The user may choose the passkey of another account, or of an older phrase.
  const show = () => account.phraseFromPasskey({ ofThisAccount: true }).then(setPhrase).finally(onTried);

  if (phrase !== undefined) return <KeepWords phrase={phrase} />;
  return (
    <ActionForm button="Use a passkey" icon="key" action={show}>
      <p>
        Your passkey holds twelve words, which also sign you in without it. Make sure that nobody sees your
        screen.
      </p>
    </ActionForm>
  );
}

/** Offers no passkey, because only typed words show that the user has a copy. */
export function CheckWords() {
  async function confirm(values: Values) {
    await account.confirmPhrase(values.phrase);
    toast("Your words now sign you in.");
  }

  return (
    <ActionForm button="Check the words" closes action={confirm}>
      <p>Enter the words from your copy. This device does not keep them.</p>
      <PhraseField offersPasskey={false} />
    </ActionForm>
  );
}

/** Shows the phrase, and then has it typed back without the words in sight. */
function KeepWords({ phrase }: { phrase: string }) {
  const [isKept, setKept] = useState(false);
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
      <CheckWords />
      <button className="quiet" onClick={() => setKept(false)}>
        Show them again
      </button>
    </>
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
