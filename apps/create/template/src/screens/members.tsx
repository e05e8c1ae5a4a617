import type { Member, Role } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { useState } from "react";
import { app } from "../app.ts";
import { ActionForm, choicesIn } from "./action-form.tsx";
import { FormerMembers } from "./former-members.tsx";
import { ShareLink } from "./share-link.tsx";

const GROUP_SIZE = 20;

export function Members() {
  const team = useTeam(app);
  const me = useLive(team.me);
  const members = useLive(team.members).filter(({ role }) => role !== undefined);
  const [link, setLink] = useState<string>();
  return (
    <details>
      <summary>Members ({members.length})</summary>
      <ul aria-label="Members">
        {members.map((member) => (
          <li key={member.id}>
            <span>{member.name}</span>
            <small>{member.role}</small>
            {me.isAdmin && member.id !== me.id && <ChangeMember member={member} />}
          </li>
        ))}
      </ul>
      {me.isAdmin && <FormerMembers />}
      {me.isAdmin && (
        <ActionForm
          button="Invite people"
          action={async () => setLink(await team.invite({ uses: GROUP_SIZE }))}
        />
      )}
      {link && (
        <ShareLink
          link={link}
          label="Invite link"
          hint={`It admits ${GROUP_SIZE} people for a week, or until somebody is removed.`}
        />
      )}
      <ActionForm button="Leave the team" canForce action={(values) => team.leave(choicesIn(values))}>
        <Confirm label="All my devices leave it." />
      </ActionForm>
      {me.role === "owner" && (
        <ActionForm button="Delete the team" action={() => team.destroy()}>
          <Confirm label="It ends for all members." />
        </ActionForm>
      )}
    </details>
  );
}

function ChangeMember({ member }: { member: Member }) {
  const team = useTeam(app);
  const change = ({ role, phrase }: Record<string, string>) =>
    role === "" ? team.remove(member, { phrase }) : team.setRole(member, role as Role, { phrase });
  const dryRun = ({ role, phrase }: Record<string, string>) =>
    role === ""
      ? team.remove(member, { phrase, dryRun: true })
      : team.setRole(member, role as Role, { phrase, dryRun: true });
  return (
    <details>
      <summary>Change</summary>
      <ActionForm button="Apply" action={change} dryRun={dryRun}>
        <select name="role" aria-label={`Role of ${member.name}`} defaultValue={member.role}>
          {["reader", "writer", "admin", "owner"].map((role) => (
            <option key={role}>{role}</option>
          ))}
          <option value="">remove from the team</option>
        </select>
      </ActionForm>
    </details>
  );
}

function Confirm({ label }: { label: string }) {
  return (
    <label>
      <input type="checkbox" required aria-label={label} /> {label}
    </label>
  );
}
