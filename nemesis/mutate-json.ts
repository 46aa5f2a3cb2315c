/**
 * Changes a JSON body: its first number is raised by one. `undefined` if the body is no JSON object or has no number.
 */
export function mutateJson(body: Buffer): Buffer | undefined {
  let document: unknown;
  try {
    document = JSON.parse(body.toString('utf8'));
  } catch {
    return undefined;
  }
  if (typeof document !== 'object' || document === null || Array.isArray(document)) return undefined;
  const firstNumber = Object.entries(document).find(([, value]) => typeof value === 'number');
  return firstNumber === undefined
    ? undefined
    : Buffer.from(JSON.stringify({ ...document, [firstNumber[0]]: Number(firstNumber[1]) + 1 }));
}
