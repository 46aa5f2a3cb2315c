// It has nothing to do, but says hello to Redis, so that it counts as started.
import { connect } from 'node:net';

connect(6379, 'cache')
  .on('error', () => {})
  .resume()
  .write('*1\r\n$4\r\nPING\r\n');
setInterval(() => {}, 1000);
