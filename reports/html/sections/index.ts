/** The sections below the first screen, in the order of the page. */
import { coverageSection } from '../../coverage/page.ts';
import { firstPartOf } from '../../text/first-part.ts';
import type { Markup } from '../markup.ts';
import type { Proof } from '../proofs/proof.ts';
import type { Section } from '../section.ts';
import { againSection } from './again.ts';
import { checkersSection } from './checkers.ts';
import { costSection } from './cost.ts';
import { effortSection } from './effort.ts';
import { linksSection } from './links.ts';
import { proofsSection } from './proofs.ts';
import { signalsSection } from './signals.ts';
import { violationsSection } from './violations.ts';

/** `figure`: the figure over time, if the first screen doesn't have it. */
export const sectionsWith = (proofs: readonly Proof[], figure: Markup | undefined): readonly Section[] => [
  violationsSection,
  coverageSection,
  {
    id: 'time',
    link: 'Time',
    title: ({ input }) => `What happened when${firstPartOf(input.evidence)}`,
    build: () => figure,
  },
  linksSection,
  signalsSection,
  effortSection,
  costSection,
  proofsSection(proofs),
  checkersSection,
  againSection,
];
