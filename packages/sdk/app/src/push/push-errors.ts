/** The errors of `team.push.enable`. */
import { LatticeError } from "@lattice/model";
import type { PushReason } from "./push-types.ts";

const TEXTS: Readonly<Record<PushReason, string>> = {
  unsupported: "push needs a page on https in a browser with Web Push: use team.onNotice here",
  "needs-install":
    "this device has push only for installed apps: add the app to the home screen, and open it there",
  "no-worker":
    'push needs the service worker of @lattice/vite: try it with "vite build" and "vite preview", without offline: false',
  denied: "notifications are not allowed for this site: allow them in the browser's settings",
  "no-keeper": "push needs a keeper, and this team has none: ask an admin to add one",
  "keeper-off": "the team's keeper sends no pushes: ask its operator to turn push on",
  "service-not-allowed":
    "the team's keeper does not post to this browser's push service: ask its operator to allow that host",
};

export function unavailableError(reason: PushReason): LatticeError {
  const code = reason === "denied" ? "permission-denied" : "failed-precondition";
  return new LatticeError(code, TEXTS[reason], { details: { reason } });
}
