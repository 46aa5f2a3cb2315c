/** Whether a deliberate mistake is switched on. MISTAKES.md describes them. */
export const mistake = (name) => process.env.MISTAKE === name;
