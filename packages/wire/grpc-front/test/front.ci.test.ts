import { openFront } from "../src/index.ts";
import { describeFront } from "./suite/describe-front.ts";

describeFront("the gRPC server on our own HTTP/2", openFront, { isStrict: true });
