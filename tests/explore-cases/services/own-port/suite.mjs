import { address } from './settings.mjs';

const answer = await fetch(`${address}/notes`, {
  method: 'POST',
  headers: { 'x-ref': process.env.SEAMPROOF_ID },
}).catch(() => {});
console.log(answer?.ok ? 'PASS' : 'FAIL\tnotes');
process.exitCode = answer?.ok ? 0 : 1;
