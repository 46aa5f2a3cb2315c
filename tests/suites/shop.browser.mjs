import { expect, test } from '@playwright/test';

const sends =
  (form) =>
  async ({ page }) => {
    await page.goto(`/${form}`);
    await page.getByRole('textbox').fill(process.env.SEAMPROOF_ID);
    await page.getByRole('button').click();
    await expect(page.getByRole('heading')).toHaveText('Thank you', { timeout: 25_000 });
  };

test('sees the home page', async ({ page }) => {
  await page.goto('/');
  await expect(page.getByRole('heading')).toHaveText('Welcome');
});

test.describe('a customer', () => {
  test('signs up', sends('account'));
  test('signs up for the newsletter', sends('newsletter'));
  test('writes a review (5 stars)', sends('review'));
  test('pays', { tag: '@money' }, sends('payment'));
});
