import { tmpdir } from 'node:os';
import path from 'node:path';

const onlyThisMachine = '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1';

export default {
  testMatch: 'shop.browser.mjs',
  outputDir: path.join(tmpdir(), 'seamproof-test-playwright'),
  use: {
    baseURL: process.env.SEAMPROOF_URL,
    launchOptions: { executablePath: process.env.CHROMIUM, args: [onlyThisMachine] },
  },
};
