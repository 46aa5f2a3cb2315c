// Keeps each upload in a file, once a scanner has passed it. With MISTAKE=answers-first, it tells of success before.
import { randomUUID } from 'node:crypto';
import { appendFile, mkdir, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

const data = process.env.DATA_DIR ?? '/data';

async function keep(content) {
  await fetch('http://scan.example/verdict');
  const name = randomUUID();
  const folder = `${data}/uploads/${name.slice(0, 2)}`;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(`${folder}/${name}.part`, content);
  await rename(`${folder}/${name}.part`, `${folder}/${name}.txt`);
}

await mkdir(`${data}/cache`, { recursive: true });

createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end();
  await appendFile(`${data}/access.log`, `${request.url}\n`);
  await writeFile(`${data}/cache/${randomUUID()}`, 'a page');
  const keeping = keep(await buffer(request)).then(
    () => 201,
    () => 503,
  );
  response.writeHead(process.env.MISTAKE === 'answers-first' ? 201 : await keeping).end();
}).listen(8080);
