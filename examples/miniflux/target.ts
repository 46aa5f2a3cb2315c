// A reader subscribes to a feed of a stand-in, and stars its first entry.
import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

const item = (feed: string, n: number) =>
  `<item><title>Post ${n}</title><link>http://news.example/${feed}/${n}</link><description>Text ${n}</description></item>`;
const rss = (feed: string) =>
  `<?xml version="1.0"?><rss version="2.0"><channel><title>News</title><link>http://news.example/</link>${item(feed, 1)}${item(feed, 2)}</channel></rss>`;

export default defineTarget({
  name: 'miniflux',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'miniflux',
  standIns: {
    'news.example': standIn({
      routes: {
        'GET /feeds/:name': (_, { params }) =>
          new Response(rss(params.name), { headers: { 'content-type': 'application/rss+xml' } }),
        'GET /': () => new Response('<html></html>', { headers: { 'content-type': 'text/html' } }),
        'GET /favicon.ico': () => new Response(null, { status: 404 }),
      },
    }),
  },
});

const headers = { authorization: `Basic ${btoa('admin:test-only')}` };
export const subscribe = defineJourney({
  name: 'subscribe',
  async run(t) {
    const feed = (await (
      await t.fetch('/v1/feeds', {
        method: 'POST',
        headers,
        json: { feed_url: `http://news.example/feeds/${t.id('feed')}`, category_id: 1 },
      })
    ).json()) as { feed_id: number };
    const { entries } = (await (await t.fetch(`/v1/feeds/${feed.feed_id}/entries`, { headers })).json()) as {
      entries: [{ id: number }];
    };
    await t.fetch(`/v1/entries/${entries[0].id}/bookmark`, { method: 'PUT', headers });
  },
});
