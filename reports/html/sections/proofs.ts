/** Difficult situations that really occurred in the run, and how they ended. */
import { html } from '../markup.ts';
import type { Proof } from '../proofs/proof.ts';
import type { Section } from '../section.ts';

export const proofsSection = (proofs: readonly Proof[]): Section => ({
  id: 'proofs',
  link: 'Proofs',
  title: () => 'What the faults caused, and how the nodes reacted',
  async build(model) {
    const articles = await Promise.all(
      proofs.map(async (proof) => {
        const body = await proof.render(model);
        return body === undefined
          ? []
          : [html`<article class="proof" id="${proof.id}"><h3>${proof.title}</h3>${body}</article>`];
      }),
    );
    const shown = articles.flat();
    return shown.length === 0 ? undefined : html`${shown}`;
  },
});
