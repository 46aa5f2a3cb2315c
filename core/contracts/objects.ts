/** What a request of S3 has done to an object, as its response tells. */

/** `object` and `source` are `bucket/key`. Sizes are in bytes. */
export type ObjectEvent = {
  readonly object: string;
  /** All of the request was sent, but no response says whether the server has carried it out. */
  readonly isInDoubt?: boolean;
} & (
  | { readonly does: 'put'; readonly content: Content }
  | { readonly does: 'put-part'; readonly upload: string; readonly part: number; readonly content: Content }
  /** Without `parts`, the list was too long to read. */
  | { readonly does: 'complete'; readonly upload: string; readonly parts: readonly number[] | undefined }
  | { readonly does: 'delete' }
  | { readonly does: 'read'; readonly isThere: boolean }
);

export type Content = { readonly size: number } | { readonly source: string };
