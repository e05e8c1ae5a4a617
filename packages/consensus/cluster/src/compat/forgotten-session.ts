/**
 * For the sessions of clients as release 0.1 has fixed them. Like etcd's errors, the one for an unknown session has only
 * its text to be recognized by. Clients of releases 0.1 and 0.2 compare its first words, so they must not change.
 */
export function isSessionForgotten(message: string): boolean {
  return message.startsWith("lattice: there is no such session");
}
