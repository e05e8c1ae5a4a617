import { useState, type KeyboardEvent } from "react";
import { flushSync } from "react-dom";
import { account } from "../../app.ts";
import { Icon } from "../ui/icon.tsx";
import { usePasskeys } from "./use-passkeys.ts";

/** Takes the twelve words, or gets them from a passkey and submits its form. */
export function PhraseField({
  name = "phrase",
  label = "Recovery phrase",
  isOptional = false,
  offersPasskey = true,
}) {
  const canUsePasskeys = usePasskeys();
  const [fromPasskey, setFromPasskey] = useState("");
  const [isBusy, setBusy] = useState(false);

  async function askPasskey(form: HTMLFormElement) {
    if (isBusy) return;
    setBusy(true);
    const phrase = await account.phraseFromPasskey().finally(() => setBusy(false));
    flushSync(() => setFromPasskey(phrase));
    form.requestSubmit();
  }

  return (
    <>
      {offersPasskey && canUsePasskeys && (
        <>
          <button
            type="button"
            className="passkey"
            aria-busy={isBusy}
            onClick={(event) => void askPasskey(event.currentTarget.form!)}
          >
            <Icon name={fromPasskey ? "check" : "key"} /> Use a passkey
          </button>
          <p className="divider">or</p>
        </>
      )}
      <label className="field">
        {label}
        {/* A browser must neither remember the words, nor send them to a spelling service. */}
        <textarea
          name={fromPasskey ? undefined : name}
          rows={3}
          placeholder={fromPasskey ? "Taken from your passkey" : "Twelve words, with spaces between them"}
          required={!isOptional && !fromPasskey}
          autoComplete="off"
          autoCapitalize="none"
          autoCorrect="off"
          spellCheck={false}
          onChange={() => setFromPasskey("")}
          onKeyDown={submitOnEnter}
        />
      </label>
      {fromPasskey && <input type="hidden" name={name} value={fromPasskey} />}
    </>
  );
}

function submitOnEnter(event: KeyboardEvent<HTMLTextAreaElement>): void {
  if (event.key !== "Enter") return;
  event.preventDefault();
  event.currentTarget.form!.requestSubmit();
}
