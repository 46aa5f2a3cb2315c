import { expect, it } from 'vitest';
import { stackIn } from './stack.ts';

it.each([
  [
    'Node.js',
    'listening\nError: earlier\n    at old (a.js:1)\nQueryFailedError: reset\n    at query (/app/node_modules/b.js:2)\n  code: 5\nNode.js v20',
    ['QueryFailedError: reset', 'at query (b.js:2)'],
  ],
  [
    'Python',
    'Traceback (most recent call last):\n  File "a.py", line 1\n    run()\n  File "b.py", line 2\nOSError: closed',
    ['OSError: closed', 'File "b.py", line 2', 'File "a.py", line 1'],
  ],
  [
    'Go',
    'panic: nil map\ngoroutine 1 [running]:\nmain.run()\n\t/app/main.go:9 +0x1',
    ['panic: nil map', '/app/main.go:9 +0x1'],
  ],
  ['a program without a stack', 'a\nb\nc\nbye', ['b', 'c', 'bye']],
])('finds why %s has ended', (_, output, stack) => expect(stackIn(output.split('\n'))).toEqual(stack));
