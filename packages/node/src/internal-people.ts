/** The parts that the simulation of people runs without a node. This entry is not published and promises nothing. */
export { grantJoin } from "./features/joining/grant-join.ts";
export { InviteRateLimiter } from "./features/joining/invite-rate-limiter.ts";
export { ChildCuts, type ChildCutsOptions } from "./features/members/child-cuts.ts";
export { RoleChanges, type RoleChangesOptions } from "./features/members/role-changes.ts";
export type { RoleRequest } from "./features/members/role-steps.ts";
export { actorOf } from "./features/people/actor-of.ts";
export { keyActor, ownActor } from "./features/people/actor.ts";
export { boxTag } from "./features/people/boxes.ts";
export { admission, foundWithPhrase, type Newcomer } from "./features/people/enrolment.ts";
export { chainEndOf, signChain, systemStep, type Step } from "./features/people/key-chain.ts";
export { closingsOf, closingSteps, dueInvites } from "./features/people/closings.ts";
export { expiredInvites, inviteStep } from "./features/people/key-invites.ts";
export { keysOfPhrase, newPhrase, openBox, seedInBox } from "./features/people/phrase/phrase.ts";
export {
  enrolByInvite,
  enrolByRecoveryKey,
  enrolByTicket,
  type Offer,
} from "./features/joining/sign-enrolment.ts";
export { strangeKeys } from "./features/people/strange-keys.ts";
export { loadPhraseCode } from "./features/people/load-phrase-code.ts";
export { REVOCATION_WAIT_MS } from "./limits.ts";
export { Ledger } from "./features/account/ledger.ts";
