/** Tests of properties draw the same cases in every run, so that a commit passes always or never. `PROPERTY_SEED=7` draws others. */
import fc from 'fast-check';

const given = process.env['PROPERTY_SEED'] ?? '1';
if (!/^\d+$/.test(given)) throw new Error(`PROPERTY_SEED is ${JSON.stringify(given)}, but must be a whole number.`);
fc.configureGlobal({ seed: Number(given) });
