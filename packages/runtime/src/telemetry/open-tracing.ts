/**
 * Sends traces to an OpenTelemetry receiver, configured by the standard variables
 * (`OTEL_EXPORTER_OTLP_ENDPOINT`, `OTEL_SERVICE_NAME` and so on). Loads the large packages only if there is
 * one. Sets nothing global, so an application can have its own tracing.
 */
import type { Span as OtelSpan } from "@opentelemetry/api";
import type { Span, SpanFacts, Tracing } from "@lattice/api";
import { LatticeError } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { foregroundTimers, waitAtMost } from "@lattice/model/internal/waiting";
import type * as Sdk from "@opentelemetry/sdk-trace";

const CLOSE_WAIT_MS = 2_000;

export interface OpenTracing extends Tracing {
  /** Sends pending spans, for at most two seconds. Can be called twice. */
  close(): Promise<void>;
}

/** Returns undefined if no receiver is configured or tracing is switched off. */
export async function openTracing(env: NodeJS.ProcessEnv = process.env): Promise<OpenTracing | undefined> {
  const endpoint = env["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] || env["OTEL_EXPORTER_OTLP_ENDPOINT"];
  const isOff = env["OTEL_SDK_DISABLED"]?.toLowerCase() === "true" || env["OTEL_TRACES_EXPORTER"] === "none";
  if (endpoint === undefined || endpoint === "" || isOff) return undefined;
  if (!URL.canParse(endpoint)) {
    throw new LatticeError(
      "invalid-argument",
      "OTEL_EXPORTER_OTLP_ENDPOINT is not a URL: use one such as http://localhost:4318",
    );
  }
  const [otel, hooks, exporter, resources, sdk, core] = await Promise.all([
    import("@opentelemetry/api"),
    import("@opentelemetry/context-async-hooks"),
    import("@opentelemetry/exporter-trace-otlp-http"),
    import("@opentelemetry/resources"),
    import("@opentelemetry/sdk-trace"),
    import("@opentelemetry/core"),
  ]);
  const { resourceAttributesEnvDetector, serviceNameEnvDetector } = resources;
  const own = resources.resourceFromAttributes({ "service.name": "lattice", "service.version": VERSION });
  const told = resources.detectResources({
    detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector],
  });
  const provider = new sdk.TracerProvider({
    resource: resources.defaultResource().merge(own).merge(told),
    sampler: samplerOf(env, sdk),
    spanProcessors: [new sdk.BatchSpanProcessor({ exporter: new exporter.OTLPTraceExporter() })],
  });
  const tracer = provider.getTracer("lattice", VERSION);
  const contexts = new hooks.AsyncLocalStorageContextManager().enable();

  const spanOf = (span: OtelSpan): Span => ({
    end(error) {
      if (error !== undefined) {
        const { code, message } = LatticeError.from(error);
        span.setAttribute("error.type", code);
        span.setStatus({ code: otel.SpanStatusCode.ERROR, message });
      }
      span.end();
    },
    run: (work) => contexts.with(otel.trace.setSpan(contexts.active(), span), work),
  });
  const start = ({ name, attributes, kind = "server", startMs }: SpanFacts): Span => {
    const kinds = { server: otel.SpanKind.SERVER, internal: otel.SpanKind.INTERNAL };
    const options = {
      kind: kinds[kind],
      attributes,
      ...(startMs === undefined ? {} : { startTime: startMs }),
    };
    return spanOf(tracer.startSpan(name, options, contexts.active()));
  };
  const within = <T>(traceparent: string | undefined, work: () => T): T => {
    const parent = traceparent === undefined ? null : core.parseTraceParent(traceparent);
    if (parent === null) return work();
    const context = otel.trace.setSpanContext(otel.ROOT_CONTEXT, { ...parent, isRemote: true });
    return contexts.with(context, work);
  };
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> => (closed ??= closeInTime(provider.shutdown()));
  return { start, within, close };
}

async function closeInTime(shutdown: Promise<void>): Promise<void> {
  // Traces that cannot be sent must not fail the program.
  const ended = shutdown.catch(() => undefined);
  await waitAtMost(foregroundTimers, CLOSE_WAIT_MS, ended);
}

/**
 * Reads `OTEL_TRACES_SAMPLER` and `OTEL_TRACES_SAMPLER_ARG`. Unknown values count as unset, because such
 * variables are often set for all programs of a machine.
 */
function samplerOf(
  env: NodeJS.ProcessEnv,
  { AlwaysOffSampler, AlwaysOnSampler, ParentBasedSampler, TraceIdRatioBasedSampler }: typeof Sdk,
): Sdk.Sampler {
  const named = env["OTEL_TRACES_SAMPLER"]?.trim().toLowerCase() ?? "";
  const [, parentBased, rule] = /^(parentbased_)?(always_on|always_off|traceidratio)$/.exec(named) ?? [];
  const own = (): Sdk.Sampler => {
    if (rule === "always_off") return new AlwaysOffSampler();
    if (rule === "traceidratio") return new TraceIdRatioBasedSampler(ratioOf(env));
    return new AlwaysOnSampler();
  };
  return rule === undefined || parentBased !== undefined ? new ParentBasedSampler({ root: own() }) : own();
}

function ratioOf(env: NodeJS.ProcessEnv): number {
  const text = env["OTEL_TRACES_SAMPLER_ARG"]?.trim() ?? "";
  const ratio = Number(text);
  return text !== "" && ratio >= 0 && ratio <= 1 ? ratio : 1;
}
