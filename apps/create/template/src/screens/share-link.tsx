import { useState } from "react";
import { renderSVG } from "uqr";

/** A link with a button that copies it, and a code that a phone can scan. */
export function ShareLink({ link, label, hint }: { link: string; label: string; hint: string }) {
  const [copied, setCopied] = useState("");
  const code = `data:image/svg+xml,${encodeURIComponent(renderSVG(link, { ecc: "L", border: 2 }))}`;
  return (
    <div className="stack">
      <small>{hint}</small>
      <div className="bar">
        <input aria-label={label} readOnly value={link} onFocus={(event) => event.target.select()} />
        <button onClick={() => void navigator.clipboard.writeText(link).then(() => setCopied(link))}>
          {copied === link ? "Copied" : "Copy"}
        </button>
      </div>
      <img className="qr-code" src={code} alt={`${label} as a QR code`} />
    </div>
  );
}
