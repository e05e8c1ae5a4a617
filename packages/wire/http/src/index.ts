export { serveHttp, type HttpServer } from "./serve-http.ts";
export { Histogram } from "./metrics/histogram.ts";
export { counter, gauge, type Labels, type Metric, type Sample } from "./metrics/metric.ts";
export { PairedDevices, type DeviceStorage, type PairedDevice } from "./access/paired-devices.ts";
export type { Certificate } from "./access/remote-listener.ts";
