/** A section of the page. To add one, write a file that exports a `Section`, and list it in `sections/index.ts`. */
import type { Markup } from './markup.ts';
import type { ReportModel } from './model.ts';

export interface Section {
  /** The id of the element, for links to it. */
  readonly id: string;
  /** In the navigation at the top. */
  readonly link: string;
  title(model: ReportModel): string;
  /** One sentence under the title. */
  lead?(model: ReportModel): string | undefined;
  /** Returns `undefined` if there is nothing to show. The section is then left out. */
  build(model: ReportModel): Promise<Markup | undefined> | Markup | undefined;
}

/** What differs between the page of a load and that of an exploration. */
export interface PageContent {
  readonly headline: string;
  /** The first screen. */
  readonly top: Markup;
  /** One without a body is left out. */
  readonly sections: readonly {
    readonly id: string;
    readonly link: string;
    readonly title: string;
    readonly lead?: string | undefined;
    readonly body: Markup | undefined;
  }[];
  /** For the script. */
  readonly data: object;
}
