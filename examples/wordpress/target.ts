// A reader comments on the first post.
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'wordpress',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'web',
  horizon: '3s',
});

export const comment = defineJourney({
  name: 'comment',
  async run(t) {
    const email = `${t.id('reader')}@reader.example`;
    const body = new URLSearchParams({ comment_post_ID: '1', author: 'Ann', email, comment: `Hello ${t.id('text')}` });
    await t.fetch('/wp-comments-post.php', { method: 'POST', body });
  },
});
