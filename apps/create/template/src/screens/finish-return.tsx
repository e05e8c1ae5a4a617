import { problemOf } from "@lattice/app";
import { useJoin } from "@lattice/react";
import { useState } from "react";
import { app } from "../app.ts";
import { DEVICE_NAME } from "../device-name.ts";
import { ActionForm, PhraseInput } from "./action-form.tsx";

/** Somebody who was let back in needs the phrase in a browser that the team has never known. */
export function FinishReturn() {
  const { error } = useJoin();
  const [solved, setSolved] = useState<unknown>();
  if (error === undefined || error === solved || problemOf(error).code !== "phrase-needed") return null;
  async function finish({ phrase }: Record<string, string>) {
    const warnings = await app.recover({ phrase, name: DEVICE_NAME });
    setSolved(error);
    return warnings;
  }
  return (
    <ActionForm button="Return to the team" action={finish}>
      <PhraseInput />
    </ActionForm>
  );
}
