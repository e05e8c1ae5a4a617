import type { Member, Person, Role } from "@lattice/app";
import { useLive, useSnapshot, useTeam } from "@lattice/react";
import { app } from "../../app.ts";
import { ActionForm } from "../action-form.tsx";
import { Avatar } from "../ui/avatar.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { Row } from "../ui/row.tsx";
import { Invites } from "./invites.tsx";

const ROLES: Record<Role, { label: string; detail: string }> = {
  reader: { label: "Reader", detail: "Sees everything" },
  writer: { label: "Writer", detail: "Also makes changes" },
  admin: { label: "Admin", detail: "Also invites and removes people" },
  owner: { label: "Owner", detail: "Can also delete the team" },
};

export function Members() {
  const team = useTeam(app);
  const me = useLive(team.me);
  const members = useLive(team.members);
  return (
    <>
      {me.isAdmin && <Invites />}
      <section>
        <h3>In {team.name}</h3>
        <ul aria-label="Members">
          {members.map((member) => {
            const isMe = member.id === me.id;
            const row = {
              icon: <Avatar name={member.name} />,
              label: isMe ? `${member.name} (you)` : member.name,
              detail: ROLES[member.role].label,
            };
            return (
              <li key={member.id}>
                {me.isAdmin && !isMe ? (
                  <DialogRow {...row}>
                    <ChangeMember member={member} />
                  </DialogRow>
                ) : (
                  <div className="row">
                    <Row {...row} />
                  </div>
                )}
              </li>
            );
          })}
        </ul>
      </section>
      <MembersWithoutDevice />
      {me.isAdmin ? <FormerMembers /> : <small>An admin or owner can invite more people.</small>}
    </>
  );
}

function ChangeMember({ member }: { member: Member }) {
  const team = useTeam(app);
  return (
    <>
      <ActionForm
        button="Change role"
        closes
        action={({ role, phrase }) => team.setRole(member, role as Role, { phrase })}
        dryRun={({ role, phrase }) => team.setRole(member, role as Role, { phrase, dryRun: true })}
      >
        <RoleField roles={["reader", "writer", "admin", "owner"]} chosen={member.role} />
      </ActionForm>
      <section>
        <DialogRow icon="leave" label="Remove from the team" title={`Remove ${member.name}?`} isDanger>
          <RemoveMember member={member} />
        </DialogRow>
      </section>
    </>
  );
}

function RemoveMember({ member }: { member: Person }) {
  const team = useTeam(app);
  return (
    <>
      <p>
        They get no new changes, but keep what they have. Their entries stay, and the team's invite links end.
      </p>
      <ActionForm
        button={`Remove ${member.name}`}
        look="danger"
        closes
        action={({ phrase }) => team.remove(member, { phrase })}
        dryRun={({ phrase }) => team.remove(member, { phrase, dryRun: true })}
      />
    </>
  );
}

/** These people have signed out everywhere, or have left without a phrase that they had lost. */
function MembersWithoutDevice() {
  const team = useTeam(app);
  const { isAdmin } = useLive(team.me);
  const people = useSnapshot(team.membersWithoutDevice).value;
  if (people.length === 0) return null;
  return (
    <section>
      <h3>Without a device</h3>
      <p>Their recovery phrase still works. Anyone who has it can enter the team, with that person's role.</p>
      {people.map((person) => {
        const row = { icon: <Avatar name={person.name} />, label: person.name };
        return isAdmin ? (
          <DialogRow key={person.id} {...row} verb="Remove" title={`Remove ${person.name}?`}>
            <RemoveMember member={person} />
          </DialogRow>
        ) : (
          <div key={person.id} className="row">
            <Row {...row} />
          </div>
        );
      })}
    </section>
  );
}

/** The person need not be online to be let back in. */
function FormerMembers() {
  const team = useTeam(app);
  const people = useSnapshot(team.formerMembers).value;
  if (people.length === 0) return null;
  return (
    <section>
      <h3>No longer in the team</h3>
      {people.map((person) => (
        <DialogRow
          key={person.id}
          icon={<Avatar name={person.name} />}
          label={person.name}
          verb="Let back in"
          title={`Let ${person.name} back in?`}
        >
          <ActionForm
            button="Let back in"
            closes
            action={({ role }) => team.readmit(person, { role: role as Role })}
          >
            <RoleField roles={["reader", "writer"]} chosen="writer" />
          </ActionForm>
        </DialogRow>
      ))}
    </section>
  );
}

function RoleField({ roles, chosen }: { roles: readonly Role[]; chosen: Role }) {
  return (
    <fieldset aria-label="Role">
      {roles.map((role) => (
        <label key={role} className="row">
          <Row
            icon={<input type="radio" name="role" value={role} defaultChecked={role === chosen} />}
            {...ROLES[role]}
          />
        </label>
      ))}
    </fieldset>
  );
}
