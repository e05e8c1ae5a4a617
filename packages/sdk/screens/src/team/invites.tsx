import type { Team } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { useEffect, useState } from "react";
import { wordsFor } from "../texts/words-for.ts";
import { ActionForm } from "../action-form.tsx";
import { linkPage } from "../routes/link-page.ts";
import { DialogRow } from "../ui/dialog.tsx";
import { ShareLink } from "../ui/share-link.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";

const GROUP_SIZE = 20;

export function Invites() {
  const { app, texts } = useDialogScreens();
  return useLive(useTeam(app).me).isAdmin ? <Links /> : <p>{texts.onlyAdminsInvite}</p>;
}

/** The team keeps no link's secret, so a link shows only when it is made. */
function Links() {
  const { app, home, texts } = useDialogScreens();
  const team = useTeam(app);
  const members = useLive(team.members);
  const endings = useLive(team.status).problems.filter(({ code }) => code === "group-link-ended");
  const ended = [...new Set(endings.map((problem) => wordsFor(problem, texts)))].join(" ");
  const [link, setLink] = useState<string>();
  const [invites, setInvites] = useState<Awaited<ReturnType<Team["invites"]>>>([]);
  // A join uses a link, and a removal ends it.
  useEffect(() => void team.invites().then(setInvites), [team, members, ended]);
  const open = invites.filter(({ state, isForDevice }) => state === "open" && !isForDevice);
  // The status may still name an ended link for a moment after a new one is made.
  const isShared = link !== undefined && open.length > 0;

  async function show(made?: string) {
    setInvites(await team.invites());
    setLink(made);
  }

  return (
    <>
      {ended && !isShared && <p>{ended}</p>}
      {isShared ? (
        <ShareLink link={link} label={texts.inviteLink} hint={texts.inviteLinkHint(GROUP_SIZE)} />
      ) : (
        <ActionForm
          button={texts.invitePeople}
          icon="link"
          action={() => team.invite({ uses: GROUP_SIZE, ...linkPage(home) }).then(show)}
        />
      )}
      {open.length > 0 && (
        <section>
          <h3>{texts.openLinks}</h3>
          {open.map(({ id, usedCount, uses, expiresMs }) => (
            <DialogRow
              key={id}
              icon="link"
              label={texts.linkUses(usedCount, uses)}
              detail={texts.linkEnds(texts.time(expiresMs))}
              isDanger
              verb={texts.withdraw}
              title={texts.withdrawQuestion}
            >
              <p>{texts.withdrawHint}</p>
              <ActionForm
                button={texts.withdrawLink}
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
