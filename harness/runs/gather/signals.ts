/**
 * Reads the signals of a run from their file. A run of an hour has millions of samples. So the samples of one scrape
 * share its times, and the samples of one series share its name and labels. They need a quarter of the memory then.
 */
import type { SignalSample } from '../../../core/evidence/index.ts';
import { readJsonLines } from '../../../core/history/index.ts';

type Scrape = Pick<SignalSample, 'time' | 'answeredAt' | 'node'>;
type Series = Pick<SignalSample, 'name' | 'labels'>;

class StoredSample {
  readonly scrape: Scrape;
  readonly series: Series;
  readonly value: number | undefined;

  constructor(scrape: Scrape, series: Series, value: number | undefined) {
    this.scrape = scrape;
    this.series = series;
    this.value = value;
  }

  get time(): number {
    return this.scrape.time;
  }

  get answeredAt(): number | undefined {
    return this.scrape.answeredAt;
  }

  get node(): string {
    return this.scrape.node;
  }

  get name(): string {
    return this.series.name;
  }

  get labels(): Readonly<Record<string, string>> | undefined {
    return this.series.labels;
  }
}

export async function readSignals(file: string): Promise<readonly SignalSample[]> {
  const known = new Map<string, Series>();
  const seriesOf = ({ name, labels }: SignalSample): Series => {
    const id = labels === undefined ? name : `${name} ${JSON.stringify(labels)}`;
    const series = known.get(id) ?? { name, ...(labels === undefined ? {} : { labels }) };
    known.set(id, series);
    return series;
  };
  let scrape: Scrape | undefined;
  const { values } = await readJsonLines(file, (value) => {
    const sample = value as SignalSample;
    const { time, answeredAt, node } = sample;
    // The samples of one scrape follow each other.
    if (scrape?.node !== node || scrape.time !== time || scrape.answeredAt !== answeredAt) {
      scrape = { time, node, ...(answeredAt === undefined ? {} : { answeredAt }) };
    }
    return new StoredSample(scrape, seriesOf(sample), sample.value) as SignalSample;
  });
  return values;
}
