import { openNativeFront } from "../src/index.ts";
import { describeFront } from "./suite/describe-front.ts";

describeFront("the gRPC server on node:http2", openNativeFront, { isStrict: false });
