/** What Seamproof knows of a provider, and the parts of which its table of routes is made. */
import type { z } from 'zod';
import type { Dialect, ProviderContext, StandIn, StandInHandler } from '../definition.ts';

export interface Provider {
  readonly hosts: readonly string[];
  /** Its SDKs, as the manifests of any language name them. */
  readonly packages: readonly string[];
  /** Matches the names of variables that have its API key. */
  readonly keyVariables: RegExp;
  /** A key that its SDKs accept, and that belongs to no account. */
  readonly placeholderKey: string;
  /** The variables that redirect its SDKs. Their value is an origin followed by `path`. */
  readonly baseUrl?: { readonly variables: readonly string[]; readonly path: string };
  standIn(): StandIn;
}

/** A route whose body is JSON. It is no effect unless `answer` says so. Without a `Response`, the status is 200. */
type JsonRoute = <Body>(
  schema: z.ZodType<Body>,
  answer: (body: Body, context: ProviderContext) => object,
) => StandInHandler;

/** `status`: with which the provider refuses a body. */
export const jsonRoutes =
  ({ errorOf }: Dialect, status: number): JsonRoute =>
  (schema, answer) =>
  async (request, context) => {
    const { data, error } = schema.safeParse(await request.json().catch(() => undefined));
    if (error !== undefined) {
      const problems = error.issues.map(({ path, message }) => `${path.join('.') || 'body'}: ${message}`);
      return Response.json(errorOf(status, problems.join('; ')), { status });
    }
    context.countAs(null);
    const result = answer(data, context as ProviderContext);
    return result instanceof Response ? result : Response.json(result);
  };
