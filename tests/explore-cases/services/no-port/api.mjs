// Its compose file lists no port, and it doesn't listen on the usual one.
import { createServer } from 'node:http';

createServer((_, response) => response.writeHead(201).end()).listen(8082);
