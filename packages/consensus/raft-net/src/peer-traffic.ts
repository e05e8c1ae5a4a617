/** What has happened between this member and another, for metrics and logs. Recording only sets fields. */

export class PeerTraffic {
  sentBytes = 0;
  receivedBytes = 0;
  /** Dropped messages, and failed attempts to connect. */
  sendFailures = 0;
  /** Connections of the other member that ended with an error. */
  receiveFailures = 0;
  /** Whether the connection for messages is established, and how often it was lost. */
  isUp = false;
  losses = 0;
  /** Why the last connection or attempt ended. */
  lastFailure = "it has not answered yet";
}
