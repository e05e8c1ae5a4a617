/** The parts that the simulation of people runs without a node. This entry is not published and promises nothing. */
export { grantJoin } from "./features/membership/admitting/grant-join.ts";
export { InviteRateLimiter } from "./features/membership/admitting/invite-rate-limiter.ts";
export { ChildCuts, type ChildCutsOptions } from "./features/membership/members/child-cuts.ts";
export { RoleChanges, type RoleChangesOptions } from "./features/membership/members/role-changes.ts";
export type { RoleRequest } from "./features/membership/members/role-steps.ts";
export { actorOf, keyActor, ownActor } from "./features/membership/people/actor.ts";
export { boxTag } from "./features/membership/people/recovery-keys.ts";
export { admission, recoveryAdmission, type Newcomer } from "./features/membership/people/enrolment.ts";
export { chainEndOf, signChain, systemStep, type Step } from "./features/membership/people/key-chain.ts";
export { closingsOf, closingSteps } from "./features/membership/people/invite-closing.ts";
export { dueInvites } from "./features/membership/people/due-invites.ts";
export {
  keysOfPhrase,
  newPhrase,
  newRecoveryKey,
  openBox,
  seedInBox,
} from "./features/membership/people/phrase/phrase.ts";
export {
  enrolByRecoveryKey,
  enrolByTicket,
  type Offer,
} from "./features/membership/joining/sign-enrolment.ts";
export { suspectKeyWarnings } from "./features/membership/people/migration/suspect-keys.ts";
export { REVOCATION_WAIT_MS } from "./limits.ts";
export { AccountNotes } from "./features/membership/account/account-notes.ts";
export { sealFormerPhrase } from "./features/membership/account/move/former-phrases.ts";
export { Dialler } from "./reach/dialler.ts";
