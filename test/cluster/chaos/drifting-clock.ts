/** Loaded before a member with `--import URL?percent=N`. Its clock then alternates between the true speed and N % less. */
const slowRate = 1 - Number(new URL(import.meta.url).searchParams.get("percent")) / 100;
const PHASE_MS_MAX = 10_000;

const trueNow = performance.now.bind(performance);
let phase = { fromMs: 0, shownMs: 0, untilMs: 0, rate: Math.random() < 0.5 ? 1 : slowRate };

performance.now = (): number => {
  const nowMs = trueNow();
  const shownMs = phase.shownMs + (nowMs - phase.fromMs) * phase.rate;
  if (nowMs >= phase.untilMs) {
    const untilMs = nowMs + Math.random() * PHASE_MS_MAX;
    phase = { fromMs: nowMs, shownMs, untilMs, rate: phase.rate === 1 ? slowRate : 1 };
  }
  return shownMs;
};
