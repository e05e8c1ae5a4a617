import type * as Sdk from "@opentelemetry/sdk-trace";

/**
 * Reads `OTEL_TRACES_SAMPLER` and `OTEL_TRACES_SAMPLER_ARG`. Unknown values count as unset, because such
 * variables are often set for all programs of a machine.
 */
export function samplerOf(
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
