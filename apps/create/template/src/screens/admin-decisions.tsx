import { useLive, useTeam } from "@lattice/react";
import { app } from "../app.ts";
import { ActionForm } from "./action-form.tsx";

/** An admin decides, because a removed member can backdate changes, and one without a device may only have signed out. */
export function AdminDecisions() {
  const team = useTeam(app);
  const { isAdmin } = useLive(team.me);
  const { problems } = useLive(team.status);
  if (!isAdmin) return null;
  const [late, gone] = [new Map<string, string>(), new Map<string, string>()];
  for (const { code, data, advice } of problems) {
    const key = advice[0]?.subject;
    if (key && code === "writes-missed") late.set(key, data.member);
    if (key && code === "member-without-device") gone.set(key, data.member || "that member");
  }
  return (
    <>
      {[...late].map(([key, name]) => (
        <ActionForm key={key} button={`Keep the changes by ${name}`} action={() => team.keepWrites(key)} />
      ))}
      {[...gone].map(([key, name]) => (
        <ActionForm
          key={key}
          button={`Remove ${name}`}
          action={({ phrase }) => team.remove(key, { phrase })}
          dryRun={({ phrase }) => team.remove(key, { phrase, dryRun: true })}
        />
      ))}
    </>
  );
}
