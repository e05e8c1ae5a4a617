import type { Member } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { useState } from "react";
import { app } from "./app.ts";
import { LineForm } from "./line-form.tsx";

const ROLES = ["reader", "writer", "admin"] as const;
type Role = (typeof ROLES)[number];

export function Members() {
  const team = useTeam(app);
  const me = useLive(team.me);
  const members = useLive(team.members);
  const remove = (member: Member) => confirm(`Remove ${member.name} from the team?`) && team.remove(member);
  return (
    <>
      {members.map((member) => (
        <div key={member.id} className="row">
          <span>
            {member.name} {member.isMe && <small>(you)</small>}
          </span>
          {me.isAdmin && !member.isMe && member.role !== "owner" ? (
            <>
              <RoleChoice
                label={`Role of ${member.name}`}
                role={member.role}
                onChange={(role) => void team.setRole(member, role)}
              />
              <button
                className="danger"
                aria-label={`Remove ${member.name}`}
                onClick={() => void remove(member)}
              >
                Remove
              </button>
            </>
          ) : (
            <small>{member.role}</small>
          )}
        </div>
      ))}
      {me.role && <LineForm label="Your name" action="Rename" onSubmit={team.rename} />}
      {me.isAdmin && <Invite />}
    </>
  );
}

function Invite() {
  const team = useTeam(app);
  const [role, setRole] = useState<Role>("writer");
  const [link, setLink] = useState<string>();
  return (
    <>
      <div className="row">
        <span>New member</span>
        <RoleChoice label="Role of the new member" role={role} onChange={setRole} />
        <button onClick={() => void team.invite({ role }).then(setLink)}>Invite</button>
      </div>
      {link && (
        <label>
          <small>Send this link. It admits one person.</small>
          <input readOnly value={link} onFocus={(event) => event.target.select()} />
        </label>
      )}
    </>
  );
}

function RoleChoice({
  label,
  role,
  onChange,
}: {
  label: string;
  role: Role;
  onChange: (role: Role) => void;
}) {
  return (
    <select aria-label={label} value={role} onChange={(event) => onChange(event.target.value as Role)}>
      {ROLES.map((each) => (
        <option key={each}>{each}</option>
      ))}
    </select>
  );
}
