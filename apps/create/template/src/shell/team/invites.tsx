import type { Team } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { useEffect, useState } from "react";
import { app } from "../../app.ts";
import { wordsForAll } from "../../problems.ts";
import { ActionForm } from "../action-form.tsx";
import { DialogRow } from "../ui/dialog.tsx";
import { formatTime } from "../ui/format-time.ts";
import { ShareLink } from "../ui/share-link.tsx";

const GROUP_SIZE = 20;

/** The team keeps no link's secret, so a link shows only when it is made. */
export function Invites() {
  const team = useTeam(app);
  const members = useLive(team.members);
  const ended = wordsForAll(useLive(team.status).problems.filter(({ code }) => code === "group-link-ended"));
  const [link, setLink] = useState<string>();
  const [invites, setInvites] = useState<Awaited<ReturnType<Team["invites"]>>>([]);
  // A join uses a link, and a removal ends it.
  useEffect(() => void team.invites().then(setInvites), [team, members, ended]);
  const open = invites.filter(({ state, isForDevice }) => state === "open" && !isForDevice);

  async function show(made?: string) {
    setInvites(await team.invites());
    setLink(made);
  }

  return (
    <>
      {ended && <p>{ended}</p>}
      {link && open.length > 0 ? (
        <ShareLink
          link={link}
          label="Invite link"
          hint={`It admits ${GROUP_SIZE} people for a week, or until somebody leaves or is removed.`}
        />
      ) : (
        <ActionForm
          button="Invite people"
          icon="link"
          action={() => team.invite({ uses: GROUP_SIZE }).then(show)}
        />
      )}
      {open.length > 0 && (
        <section>
          <h3>Open links</h3>
          {open.map(({ id, usedCount, uses, expiresMs }) => (
            <DialogRow
              key={id}
              icon="link"
              label={`Used by ${usedCount} of ${uses}`}
              detail={`Ends ${formatTime(expiresMs)}`}
              isDanger
              verb="Withdraw"
              title="Withdraw this link?"
            >
              <p>Nobody else can join with it. People who have joined stay.</p>
              <ActionForm
                button="Withdraw the link"
                look="danger"
                closes
                action={() => team.uninvite(id).then(() => show())}
                dryRun={() => team.uninvite(id, { dryRun: true })}
              />
            </DialogRow>
          ))}
        </section>
      )}
    </>
  );
}
