/** The choice to go on although something is lost, which a dialog offers once the node has advised it. */
import { useState } from "react";
import { advises } from "@lattice/model";

export interface Force {
  readonly isOn: boolean;
  readonly isAdvised: boolean;
  readonly set: (isOn: boolean) => void;
  /** Throws the error again. */
  readonly noteRefusal: (error: unknown) => never;
}

export function useForce(): Force {
  const [isOn, set] = useState(false);
  const [isAdvised, setAdvised] = useState(false);
  const noteRefusal = (error: unknown): never => {
    if (advises(error, "force")) setAdvised(true);
    throw error;
  };
  return { isOn, isAdvised, set, noteRefusal };
}
