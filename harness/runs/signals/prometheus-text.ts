/** Reads samples from the text formats of Prometheus and OpenMetrics: their names, labels and values. */
export interface MetricSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** After the value, a line may have a time (in OpenMetrics with a fraction) and an exemplar, which begins with `#`. */
const linePattern = /^([A-Za-z_:][\w:]*)(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?\s+(\S+)(?:\s+-?[\d.e+]+)?\s*(?:#.*)?$/;
const labelPattern = /([A-Za-z_]\w*)="((?:[^"\\]|\\.)*)",?/g;

/** Skips comments and invalid lines, so that one invalid line doesn't cost the other samples. */
export function parsePrometheusText(text: string, wanted: (name: string) => boolean): readonly MetricSample[] {
  const samples: MetricSample[] = [];
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    const match = linePattern.exec(line);
    const name = match?.[1];
    if (name === undefined || !wanted(name)) continue;
    const value = parseValue(match?.[3] ?? '');
    // `NaN` is how a metric says that it has no value yet.
    if (!Number.isNaN(value)) samples.push({ name, labels: parseLabels(match?.[2] ?? ''), value });
  }
  return samples;
}

function parseLabels(text: string): Readonly<Record<string, string>> {
  const labels = new Map<string, string>();
  for (const [, name = '', value = ''] of text.matchAll(labelPattern)) {
    labels.set(
      name,
      value.replaceAll(/\\(.)/g, (_, escaped: string) => (escaped === 'n' ? '\n' : escaped)),
    );
  }
  return Object.fromEntries(labels);
}

function parseValue(text: string): number {
  const infinite = /^([+-]?)inf(?:inity)?$/i.exec(text);
  if (infinite === null) return Number(text);
  return infinite[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}
