import { useEffect, useState } from "react";
import { account } from "../../app.ts";

/** False if this browser surely cannot use passkeys. Otherwise only an attempt shows it, so always offer the words too. */
export function usePasskeys(): boolean {
  const [canUse, setCanUse] = useState("PublicKeyCredential" in window);
  useEffect(() => void account.canUsePasskeys().then(setCanUse), []);
  return canUse;
}
