import { useEffect, useState } from "react";
import { installation, IS_SAFARI_TAB } from "../this-browser.ts";
import { Row } from "../ui/row.tsx";
import { toast } from "../ui/toast.ts";

/** Lattice asks for persistent storage when it opens a team. A browser that has refused may agree later. */
export function Storage() {
  const [isPersistent, setPersistent] = useState(false);
  const [offer, setOffer] = useState(installation.offer);
  useEffect(() => void navigator.storage?.persisted().then(setPersistent), []);

  async function persist() {
    if (await navigator.storage?.persist()) setPersistent(true);
    else toast("The browser has refused. Most agree once the app is installed.");
  }

  function install() {
    void offer?.prompt?.();
    delete installation.offer;
    setOffer(undefined);
  }

  return (
    <section>
      <h3>In this browser</h3>
      <div className="row">
        <Row
          icon="computer"
          label="Offline copy"
          detail={
            isPersistent ? "The browser has promised to keep it." : "The browser may delete it to free space."
          }
        />
        {!isPersistent && <button onClick={() => void persist()}>Keep it</button>}
      </div>
      {offer && (
        <div className="row">
          <Row icon="download" label="Install the app" detail="It gets its own icon and window." />
          <button onClick={install}>Install</button>
        </div>
      )}
      {IS_SAFARI_TAB && (
        <div className="row">
          <Row
            icon="warning"
            label="Safari deletes it after seven days without a visit"
            detail="To prevent that, choose Share, then “Add to Home Screen” or “Add to Dock”. The installed app starts empty, so save your account first, and sign in there."
          />
        </div>
      )}
    </section>
  );
}
