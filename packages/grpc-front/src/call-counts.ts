/** What the calls of one method have done, for metrics. Counting only increments fields. */
import { GrpcCode } from "./grpc-error.ts";

export class CallCounts {
  started = 0;
  /** Ended calls by their status code. */
  readonly handled = new Float64Array(GrpcCode.UNAUTHENTICATED + 1);
  received = 0;
  receivedBytes = 0;
  sent = 0;
  sentBytes = 0;

  countReceived(bytes: number): void {
    this.received += 1;
    this.receivedBytes += bytes;
  }

  countSent(bytes: number): void {
    this.sent += 1;
    this.sentBytes += bytes;
  }
}
