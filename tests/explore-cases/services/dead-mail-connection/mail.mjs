// The least of an SMTP server.
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

createServer((socket) => {
  let inData = false;
  socket.on('error', () => {}).write('220 mail\r\n');
  const lines = createInterface({ input: socket }).on('error', () => {});
  lines.on('line', (line) => {
    if (inData && line !== '.') return;
    inData = line === 'DATA';
    socket.write(inData ? '354 go on\r\n' : '250 ok\r\n');
  });
}).listen(1025);
