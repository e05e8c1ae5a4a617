/** Takes the place of the data of a store whose keys this device lacks, and unlocks it with the phrase. */
import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { lattice } from "../connection/lattice.ts";
import { isOtherDevice } from "../connection/other-device.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Problem } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { PhraseField } from "../people/phrase-field.tsx";
import { useOpenNoun } from "./use-open-noun.ts";

export function LockedData({ id }: { readonly id: string }): ReactNode {
  const noun = useOpenNoun();
  return (
    <>
      <Lead tone="warning" note="It is encrypted, and this device has none of its keys.">
        This {noun} is locked
      </Lead>
      {IS_INSPECTOR ? null : isOtherDevice() ? (
        <p>To unlock it with your recovery phrase, open the page on the node’s own machine.</p>
      ) : (
        <UnlockForm id={id} />
      )}
    </>
  );
}

function UnlockForm({ id }: { readonly id: string }): ReactNode {
  const [phrase, setPhrase] = useState("");
  const unlock = useMutation({
    mutationFn: () => lattice.node.recoverStores({ stores: [id], phrase: phrase.trim() }),
    onSuccess: async ({ warnings }) => {
      toast({ text: ["Unlocked", ...warnings].join("; ") });
      await reloadStores();
    },
    // The cache must not keep the phrase.
    gcTime: 0,
  });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    unlock.mutate();
  };
  return (
    <form className="stack" onSubmit={onSubmit} onInput={() => unlock.isError && unlock.reset()}>
      <PhraseField value={phrase} onChange={setPhrase} />
      <Problem what="Could not unlock it" error={unlock.error} />
      <div>
        <Button type="submit" variant="primary" disabled={phrase.trim() === ""} isBusy={unlock.isPending}>
          Unlock
        </Button>
      </div>
    </form>
  );
}
