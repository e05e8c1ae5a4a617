import { useJoin, useLive, useSnapshot, useTeam } from "@lattice/react";
import { newToken } from "../../api.ts";
import { app, teams } from "../../app.ts";
import { ActionForm, choicesIn, type Values } from "../action-form.tsx";
import { NewTeam } from "../start/new-team.tsx";
import { Avatar } from "../ui/avatar.tsx";
import { closeDialog, DialogRow } from "../ui/dialog.tsx";
import { TextField } from "../ui/fields.tsx";
import { Icon } from "../ui/icon.tsx";
import { Row } from "../ui/row.tsx";

export function Teams() {
  const team = useTeam(app);
  const { open, isJoining } = useJoin();
  const others = useSnapshot(teams).value.filter(({ id, state }) => id !== team.id && state !== "missing");
  const all = [team, ...others].sort((a, b) => a.name.localeCompare(b.name));
  return (
    <>
      <section>
        <ul aria-label="Your teams">
          {all.map(({ id, name }) => (
            <li key={id}>
              <button
                className="row"
                aria-current={id === team.id}
                onClick={id === team.id ? closeDialog : () => void open(id)}
              >
                <Row icon={<Avatar name={name} isTeam />} label={name} />
                {id === team.id && <Icon name="check" />}
              </button>
            </li>
          ))}
        </ul>
        <DialogRow icon="plus" label="New team">
          <NewTeam closes />
        </DialogRow>
        {isJoining && <progress aria-label="Opening" />}
      </section>
      <ThisTeam />
    </>
  );
}

function ThisTeam() {
  const team = useTeam(app);
  const { role } = useLive(team.me);
  const { open } = useJoin();

  async function copy({ name, phrase, force }: Values) {
    const made = await team.copy({ name, token: await newToken(), phrase, acceptIncomplete: force === "on" });
    await made.close();
    await open(made.id);
    return made.store.joinProblems;
  }

  return (
    <section>
      <h3>{team.name}</h3>
      <DialogRow icon="copy" label="Copy the team">
        <p>You own the copy, and invite the others again. This team stays as it is.</p>
        <ActionForm button="Make a copy" closes canForce action={copy}>
          <TextField name="name" label="Name of the copy" />
        </ActionForm>
      </DialogRow>
      <DialogRow icon="leave" label="Leave the team" title={`Leave ${team.name}?`} isDanger>
        <p>
          All your devices leave it. Your name and your entries stay in the team, and only an admin can let
          you back in.
        </p>
        <ActionForm
          button="Leave the team"
          look="danger"
          closes
          canForce
          action={(values) => team.leave(choicesIn(values))}
        />
      </DialogRow>
      {role === "owner" && (
        <DialogRow icon="trash" label="Delete the team" title={`Delete ${team.name}?`} isDanger>
          <p>The team ends for all its members. You cannot undo this.</p>
          <ActionForm button="Delete for everybody" look="danger" closes action={() => team.destroy()} />
        </DialogRow>
      )}
    </section>
  );
}
