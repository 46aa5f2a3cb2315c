// Posts three comments. For the second, a relay drops the response to the INSERT. reproduce.sh provides the database.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';

const [socket] = process.argv.slice(2);
async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${server.address().port}`;
}

let dropsNext = false;
const relay = await listen(
  net.createServer((wordpress) => {
    const database = net.connect(socket);
    let drops = false;
    wordpress.on('data', (request) => {
      if (dropsNext && request.includes('INSERT INTO `wp_comments`')) [drops, dropsNext] = [true, false];
      database.write(request);
    });
    database.on('data', (response) => (drops ? wordpress.destroy() : wordpress.write(response)));
    wordpress.on('error', () => {}).on('close', () => database.destroy());
    database.on('error', () => {}).on('close', () => wordpress.destroy());
  }),
);

const php = spawn('php', ['-S', '127.0.0.1:0', '-t', 'installed/html'], { env: { ...process.env, DB_HOST: relay } });
process.on('exit', () => php.kill());
// PHP's first line has the port that it has chosen.
const [blog] = String(await once(php.stderr, 'data')).match(/http:\/\/[\d.:]+/);

for (const comment of ['first', 'second', 'third']) {
  dropsNext = comment === 'second';
  const body = new URLSearchParams({ comment_post_ID: '1', author: 'Ann', email: 'ann@reader.example', comment });
  const { status } = await fetch(`${blog}/wp-comments-post.php`, { method: 'POST', body, redirect: 'manual' });
  console.log(`${comment}: ${status}`);
}
const query = "select group_concat(comment_content separator ', ') from wp_comments where comment_author = 'Ann'";
const stored = execFileSync('mariadb', ['--no-defaults', `--socket=${socket}`, '-Ne', query, 'wp']);
console.log(`comments stored: ${String(stored).trim()}`);
process.exit();
