/**
 * Decides what `"ok": false` means for a compare-and-set that gives no error and no other outcome. It may have found
 * another value, or its request may have been lost. So it doesn't count as an observation, unless the user says so.
 */
import type { Remarks } from './remarks.ts';

export function settleBareFailures(remarks: Remarks): void {
  const { failures, completions } = remarks;
  const bareFailures = failures.filter(({ isBareFailure }) => isBareFailure);
  const failed = bareFailures.filter(({ f }) => f === 'cas');
  const [first] = failed;
  if (first === undefined) return;
  // A write compares nothing, and a cas that says "ok" beside the answer `false` doesn't report its comparison in that
  // field.
  const aboutRequests =
    bareFailures.find(({ f }) => f === 'write' || f === 'put') ??
    completions.find((one) => one.f === 'cas' && one.saysOk && remarks.current(one).value === false);
  const subject = `A cas that only says that it did not succeed, as on line ${first.line},`;
  if (aboutRequests === undefined) {
    remarks.note(
      'bare failure',
      () =>
        `${subject} counts as failed. If it found another value, --failed-cas observe checks that too. ` +
        'If it may have timed out, record the type info.',
    );
    return;
  }
  for (const cas of failed) remarks.correct(cas, 'info');
  remarks.note(
    'bare failure',
    () =>
      `${subject} has no known outcome: line ${aboutRequests.line} shows that this field tells whether a request got through.`,
  );
}
