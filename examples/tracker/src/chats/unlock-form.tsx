import { useTeam } from "@lattice/react";
import { useState } from "react";
import { app } from "../app.ts";
import { LineForm } from "../line-form.tsx";

/** Opens the chats whose keys wait for this person's recovery phrase. */
export function UnlockForm() {
  const team = useTeam(app);
  const [problem, setProblem] = useState("");

  async function unlock(phrase: string) {
    try {
      const warnings = await team.unlockCircles({ phrase });
      setProblem(warnings.map(({ text }) => text).join(" "));
    } catch (error) {
      setProblem((error as Error).message);
    }
  }

  return (
    <>
      <LineForm label="Recovery phrase" action="Unlock" onSubmit={unlock} isSecret />
      {problem && <p role="alert">{problem}</p>}
    </>
  );
}
