import { useLive, useTeam } from "@lattice/react";
import { app } from "../app.ts";
import { ActionForm } from "./action-form.tsx";

/** An admin decides, because a removed member can backdate changes. */
export function MissedWrites() {
  const team = useTeam(app);
  const { isAdmin } = useLive(team.me);
  const { problems } = useLive(team.status);
  if (!isAdmin) return null;
  const names = new Map<string, string>();
  for (const { code, data, advice } of problems)
    if (code === "writes-missed" && advice[0]?.subject) names.set(advice[0].subject, data.member);
  return [...names].map(([key, name]) => (
    <ActionForm key={key} button={`Keep the changes by ${name}`} action={() => team.keepWrites(key)} />
  ));
}
