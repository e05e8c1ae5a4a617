import type { Role } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { app } from "../app.ts";
import { ActionForm } from "./action-form.tsx";

/** For admins. The person need not be online. */
export function FormerMembers() {
  const team = useTeam(app);
  const people = useLive(team.formerMembers);
  if (people.length === 0) return null;
  return (
    <details>
      <summary>No longer in the team ({people.length})</summary>
      <ul aria-label="No longer in the team">
        {people.map((person) => (
          <li key={person.id}>
            <span>{person.name}</span>
            <ActionForm
              button="Let back in"
              action={({ role }) => team.readmit(person, { role: role as Role })}
            >
              <select name="role" aria-label={`${person.name} returns as`}>
                <option>writer</option>
                <option>reader</option>
              </select>
            </ActionForm>
          </li>
        ))}
      </ul>
    </details>
  );
}
