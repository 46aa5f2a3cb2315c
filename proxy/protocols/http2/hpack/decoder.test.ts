import { describe, expect, test } from 'vitest';
import { Malformed } from '../malformed.ts';
import { HeaderDecoder } from './decoder.ts';

const decodeAll = (...blocks: readonly string[]) => {
  const decoder = new HeaderDecoder();
  return blocks.map((hex) =>
    decoder.decode(Buffer.from(hex.replaceAll(' ', ''), 'hex')).map(([name, value]) => `${name}: ${value}`),
  );
};

/** The tables of RFC 7541, C.5 and C.6, hold 256 bytes. */
const resizeTo256 = '3fe101';
const requests = [
  [':method: GET', ':scheme: http', ':path: /', ':authority: www.example.com'],
  [':method: GET', ':scheme: http', ':path: /', ':authority: www.example.com', 'cache-control: no-cache'],
  [':method: GET', ':scheme: https', ':path: /index.html', ':authority: www.example.com', 'custom-key: custom-value'],
];
const responses = [
  [
    ':status: 302',
    'cache-control: private',
    'date: Mon, 21 Oct 2013 20:13:21 GMT',
    'location: https://www.example.com',
  ],
  [
    ':status: 307',
    'cache-control: private',
    'date: Mon, 21 Oct 2013 20:13:21 GMT',
    'location: https://www.example.com',
  ],
  [
    ':status: 200',
    'cache-control: private',
    'date: Mon, 21 Oct 2013 20:13:22 GMT',
    'location: https://www.example.com',
    'content-encoding: gzip',
    'set-cookie: foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1',
  ],
];

describe('the examples of RFC 7541, Appendix C', () => {
  test.each([
    ['C.2.1', '400a 6375 7374 6f6d 2d6b 6579 0d63 7573 746f 6d2d 6865 6164 6572', 'custom-key: custom-header'],
    ['C.2.2', '040c 2f73 616d 706c 652f 7061 7468', ':path: /sample/path'],
    ['C.2.3', '1008 7061 7373 776f 7264 0673 6563 7265 74', 'password: secret'],
    ['C.2.4', '82', ':method: GET'],
  ])('%s: a field', (_, block, field) => {
    expect(decodeAll(block)).toEqual([[field]]);
  });

  test('C.3: requests', () => {
    expect(
      decodeAll(
        '8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d',
        '8286 84be 5808 6e6f 2d63 6163 6865',
        '8287 85bf 400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65',
      ),
    ).toEqual(requests);
  });

  test('C.4: requests with Huffman codes', () => {
    expect(
      decodeAll(
        '8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff',
        '8286 84be 5886 a8eb 1064 9cbf',
        '8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf',
      ),
    ).toEqual(requests);
  });

  test('C.5: responses that push each other out of the table', () => {
    expect(
      decodeAll(
        `${resizeTo256} 4803 3330 3258 0770 7269 7661 7465 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32 3120 474d 546e
         1768 7474 7073 3a2f 2f77 7777 2e65 7861 6d70 6c65 2e63 6f6d`.replaceAll(/\s/g, ''),
        '4803 3330 37c1 c0bf',
        `88c1 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32 3220 474d 54c0 5a04 677a 6970 7738 666f 6f3d 4153 444a 4b48 514b
         425a 584f 5157 454f 5049 5541 5851 5745 4f49 553b 206d 6178 2d61 6765 3d33 3630 303b 2076 6572 7369 6f6e 3d31`.replaceAll(
          /\s/g,
          '',
        ),
      ),
    ).toEqual(responses);
  });

  test('C.6: the same responses with Huffman codes', () => {
    expect(
      decodeAll(
        `${resizeTo256} 4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6 2d1b ff6e 919d 29ad 1718 63c7 8f0b 97c8
         e9ae 82ae 43d3`.replaceAll(/\s/g, ''),
        '4883 640e ffc1 c0bf',
        `88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b d9ab 77ad 94e7 821d d7f2 e6c7 b335 dfdf cd5b 3960 d5af 2708
         7f36 72c1 ab27 0fb5 291f 9587 3160 65c0 03ed 4ee5 b106 3d50 07`.replaceAll(/\s/g, ''),
      ),
    ).toEqual(responses);
  });
});

test('the longest Huffman codes are known', () => {
  // Appendix B: 10, 13 and 22 have the codes 3ffffffc, 3ffffffd and 3ffffffe, of 30 bits each.
  const codes = [0x3ffffffc, 0x3ffffffd, 0x3ffffffe].map((code) => code.toString(2)).join('');
  const bytes = Buffer.from((codes.padEnd(96, '1').match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
  expect(decodeAll(`00 01 61 8c ${bytes.toString('hex')}`)).toEqual([['a: \n\r\u0016']]);
});

test('a field leaves the table when there is no room for it', () => {
  const field = '40 01 61 01 62';
  // It counts for 34 bytes.
  expect(decodeAll(field, '3f 03 be')).toEqual([['a: b'], ['a: b']]);
  expect(() => decodeAll(field, '3f 02 be')).toThrow(Malformed);
  expect(() => decodeAll('3f 03', field, field, 'bf')).toThrow(Malformed);
});

describe('a block is refused', () => {
  test.each([
    ['refers to a field that was never sent', 'be'],
    ['has the index 0', '80'],
    ['ends within a string', '00 01 61 05 62'],
    ['ends within a number', '7f 80'],
    ['ends before a value', '00 01 61'],
    ['has a number that is too large', '7f ff ff ff ff ff ff ff ff 00'],
    ['has a number that never ends', `7f ${'80'.repeat(20)}`],
    ['has a string that is padded with zeros', '00 01 61 81 18'],
    ['has a string with a whole byte of padding', '00 01 61 82 f8 ff'],
    ['has a string that contains its own end', '00 01 61 84 ff ff ff ff'],
  ])('if it %s', (_, block) => {
    expect(() => decodeAll(block)).toThrow(Malformed);
  });

  test('if a few bytes stand for too many headers', () => {
    const long = `40 01 61 7f 81 1e ${'62'.repeat(3968)}`;
    expect(decodeAll(long, 'be'.repeat(200))[1]).toHaveLength(200);
    expect(() => decodeAll(long, 'be'.repeat(300))).toThrow('too large');
  });

  test('if it fills a table of any size', () => {
    const resizeTo1G = '3f e1 ff ff ff 03';
    const field = `40 01 61 7f 81 1e ${'62'.repeat(3968)}`;
    expect(() => decodeAll(resizeTo1G, ...Array.from({ length: 300 }, () => field))).toThrow('table');
  });
});
