/** Builds explorations for the tests of checkers and reports. */
import type { Ending, Exploration, Trial } from '../exploration.ts';

const charge = 'payments kind=capture';

/** Made and held, unless `rest` says otherwise. */
export function trialOf(failure: string, request: string, rest: Partial<Trial> = {}): Trial {
  return {
    name: `place: ${failure} api>payments ${request}`,
    journey: 'place',
    failures: [{ failure, seam: { from: 'api', to: 'payments', request }, inWords: `${request} meets ${failure}` }],
    isRequired: true,
    status: 'made',
    endings: [],
    tries: 1,
    reached: 1,
    ...rest,
  };
}

/** A doubled charge that is not yet confirmed, unless `rest` says otherwise. */
export function endingOf({ name, journey, endings }: Trial, rest: Partial<Ending> = {}): Ending {
  return {
    id: endings[0] ?? '',
    journey,
    kind: 'doubled',
    summary: `${charge} is there twice`,
    told: 'success',
    steps: ['POST /orders → 201'],
    same: ['orders state=paid', charge],
    without: [],
    with: [charge],
    ignorable: ['payments'],
    trial: name,
    retries: false,
    command: `npx harness explore --only '${name}'`,
    test: `seamproof('./target.ts').explore('place', { only: '${name}' });`,
    acceptance: `accept:\n  - with: [${charge}]\n    because: say why this is right`,
    foundAfterMs: 1000,
    ...rest,
  };
}

/** Its journey, seams and failures are those of the trials. */
export function explorationOf(trials: readonly Trial[], rest: Partial<Exploration> = {}): Exploration {
  const firsts = trials.flatMap(({ failures }) => failures.slice(0, 1));
  const seams = [...new Map(firsts.map(({ seam }) => [seam.request, seam])).values()];
  return {
    horizonMs: 25_000,
    failures: [...new Set(firsts.map(({ failure }) => failure))].map((name) => ({ name, description: 'it fails' })),
    journeys: trials
      .slice(0, 1)
      .map(({ journey }) => ({ name: journey, seams, effects: ['orders state=paid', charge] })),
    trials,
    endings: [],
    masks: [],
    doubts: [],
    notices: [],
    trialsMs: 1000,
    acceptFile: 'explore.accepted.yaml',
    ...rest,
  };
}
