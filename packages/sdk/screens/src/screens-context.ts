import { LatticeError, type App, type Problem } from "@lattice/app";
import { createContext, useContext } from "react";
import type { FirstTexts } from "./texts/first-texts.ts";

/** What `Shell` gives to all screens. */
export interface Screens {
  readonly app: App;
  readonly account: App["account"];
  readonly keeperToken: () => Promise<string>;
  /** It includes the app's base. */
  readonly home: string | undefined;
  readonly onError: ((problem: Problem) => void) | undefined;
  readonly texts: FirstTexts;
}

export type DialogName =
  | "teams"
  | "new-team"
  | "members"
  | "invite"
  | "notifications"
  | "status"
  | "account"
  | "save-account"
  | "add-device";

export interface Dialogs {
  readonly open: (name: DialogName) => void;
  /** The dialog whose code is loading. */
  readonly loading: DialogName | undefined;
}

export const ScreensContext = createContext<Screens | undefined>(undefined);
export const DialogsContext = createContext<Dialogs | undefined>(undefined);
/** Has the function that offers to turn push on. */
export const OfferContext = createContext<(() => void) | undefined>(undefined);

export function useScreens(): Screens {
  return insideShell(useContext(ScreensContext));
}

export function useDialogs(): Dialogs {
  return insideShell(useContext(DialogsContext));
}

export function useOffer(): () => void {
  return insideShell(useContext(OfferContext));
}

function insideShell<Value>(value: Value | undefined): Value {
  if (value !== undefined) return value;
  throw new LatticeError(
    "failed-precondition",
    "this component needs a <Shell>: put it into its children or its header",
  );
}
