import { ON_ACCOUNTS } from "./on-accounts.ts";
import { ON_CIRCLES } from "./on-circles.ts";
import { ON_DEVICES } from "./on-devices.ts";
import { ON_MEMBERS } from "./on-members.ts";
import { ON_NOTICES } from "./on-notices.ts";
import { ON_TEAMS } from "./on-teams.ts";
import type { Operations } from "./operation.ts";

export const OPERATIONS: Operations = {
  ...ON_MEMBERS,
  ...ON_TEAMS,
  ...ON_DEVICES,
  ...ON_ACCOUNTS,
  ...ON_CIRCLES,
  ...ON_NOTICES,
};
