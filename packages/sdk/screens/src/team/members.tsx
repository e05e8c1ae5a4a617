import type { Member, Person, Role } from "@lattice/app";
import { useLive, useSnapshot, useTeam } from "@lattice/react";
import { ActionForm } from "../action-form.tsx";
import { Avatar } from "../ui/avatar.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { Row } from "../ui/row.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";
import { Invites } from "./invites.tsx";

export function Members() {
  const { app, texts } = useDialogScreens();
  const team = useTeam(app);
  const me = useLive(team.me);
  const members = useLive(team.members);
  return (
    <>
      {me.isAdmin && <Invites />}
      <section>
        <h3>{texts.membersOf(team.name)}</h3>
        <ul aria-label={texts.members}>
          {members.map((member) => {
            const isMe = member.id === me.id;
            const row = {
              icon: <Avatar name={member.name} />,
              label: isMe ? texts.you(member.name) : member.name,
              detail: texts[member.role],
            };
            return (
              <li key={member.id}>
                {me.isAdmin && !isMe ? (
                  <DialogRow {...row}>
                    <ChangeMember member={member} />
                  </DialogRow>
                ) : (
                  <div className="lattice-row">
                    <Row {...row} />
                  </div>
                )}
              </li>
            );
          })}
        </ul>
      </section>
      <MembersWithoutDevice />
      {me.isAdmin ? <FormerMembers /> : <small>{texts.onlyAdminsInvite}</small>}
    </>
  );
}

function ChangeMember({ member }: { member: Member }) {
  const { app, texts } = useDialogScreens();
  const team = useTeam(app);
  return (
    <>
      <ActionForm
        button={texts.changeRole}
        closes
        action={({ role, phrase }) => team.setRole(member, role as Role, { phrase })}
        dryRun={({ role, phrase }) => team.setRole(member, role as Role, { phrase, dryRun: true })}
      >
        <RoleField roles={["reader", "writer", "admin", "owner"]} chosen={member.role} />
      </ActionForm>
      <section>
        <DialogRow
          icon="leave"
          label={texts.removeFromTeam}
          title={texts.removeQuestion(member.name)}
          isDanger
        >
          <RemoveMember member={member} />
        </DialogRow>
      </section>
    </>
  );
}

function RemoveMember({ member }: { member: Person }) {
  const { app, texts } = useDialogScreens();
  const team = useTeam(app);
  return (
    <>
      <p>{texts.removeMemberHint}</p>
      <ActionForm
        button={texts.removeMember(member.name)}
        look="danger"
        closes
        canForce
        action={({ phrase, force }) => team.remove(member, { phrase, force: force === "on" })}
        dryRun={({ phrase, force }) => team.remove(member, { phrase, force: force === "on", dryRun: true })}
      />
    </>
  );
}

/** These people have signed out everywhere, or have left without a phrase that they had lost. */
function MembersWithoutDevice() {
  const { app, texts } = useDialogScreens();
  const team = useTeam(app);
  const { isAdmin } = useLive(team.me);
  const people = useSnapshot(team.membersWithoutDevice).value;
  if (people.length === 0) return null;
  return (
    <section>
      <h3>{texts.withoutDevice}</h3>
      <p>{texts.withoutDeviceHint}</p>
      {people.map((person) => {
        const row = { icon: <Avatar name={person.name} />, label: person.name };
        return isAdmin ? (
          <DialogRow key={person.id} {...row} verb={texts.remove} title={texts.removeQuestion(person.name)}>
            <RemoveMember member={person} />
          </DialogRow>
        ) : (
          <div key={person.id} className="lattice-row">
            <Row {...row} />
          </div>
        );
      })}
    </section>
  );
}

/** The person need not be online to be let back in. */
function FormerMembers() {
  const { app, texts } = useDialogScreens();
  const team = useTeam(app);
  const people = useSnapshot(team.formerMembers).value;
  if (people.length === 0) return null;
  return (
    <section>
      <h3>{texts.formerMembers}</h3>
      {people.map((person) =>
        person.hasDeletedAccount ? (
          <div key={person.id} className="lattice-row">
            <Row icon={<Avatar name={person.name} />} label={person.name} detail={texts.hasDeletedAccount} />
          </div>
        ) : (
          <DialogRow
            key={person.id}
            icon={<Avatar name={person.name} />}
            label={person.name}
            verb={texts.readmit}
            title={texts.readmitQuestion(person.name)}
          >
            <p>{texts.readmitHint}</p>
            <ActionForm
              button={texts.readmit}
              closes
              action={({ role }) => team.readmit(person, { role: role as Role })}
            >
              <RoleField roles={["reader", "writer"]} chosen="writer" />
            </ActionForm>
          </DialogRow>
        ),
      )}
    </section>
  );
}

function RoleField({ roles, chosen }: { roles: readonly Role[]; chosen: Role }) {
  const { texts } = useDialogScreens();
  return (
    <fieldset aria-label={texts.role}>
      {roles.map((role) => (
        <label key={role} className="lattice-row">
          <Row
            icon={<input type="radio" name="role" value={role} defaultChecked={role === chosen} />}
            label={texts[role]}
            detail={texts[`${role}Hint`]}
          />
        </label>
      ))}
    </fieldset>
  );
}
