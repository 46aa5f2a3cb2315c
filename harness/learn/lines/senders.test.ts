import { describe, expect, it } from 'vitest';
import type { Runtime } from '../../../core/contracts/stacks.ts';
import { besides, senderIn, waitersIn } from './senders.ts';
import { projectOf } from './test-support/project.ts';

/** Each look is a dump, and each dump a list of threads. */
function linesIn(runtime: Runtime, files: Record<string, string>, looks: string[][], idle: string[] = []): string[] {
  const project = projectOf(files);
  const waitersOf = (threads: string[]) => waitersIn(threads.join('\n\n'), runtime, project);
  const frames = senderIn(looks.map((threads) => besides(waitersOf(idle), waitersOf(threads))));
  return frames.map(({ file, line }) => `${file}:${line}`);
}

describe('the sender in a JVM', () => {
  const file = 'src/main/java/com/acme/Saga.java';
  const saga =
    'package com.acme;\norders.save(o);\ntx.execute(_ -> {\nworkers.close();\njdbc.query(lease);\nchain.doFilter(a, b);';
  const thread = (...frames: string[]): string => ['#31 "" virtual WAITING', ...frames].join('\n    at ');
  const parked = 'java.base/java.lang.VirtualThread.park(VirtualThread.java:738)';
  const reading = [parked, 'org.postgresql.core.PGStream.receiveChar(PGStream.java:477)'];
  const saving = [
    ...reading,
    'jdk.proxy2/jdk.proxy2.$Proxy151.save(Unknown Source)',
    'com.acme.Saga.lambda$advance$0(Saga.java:2)',
    'org.springframework.transaction.support.TransactionTemplate.execute(TransactionTemplate.java:137)',
    'com.acme.Saga.advance(Saga.java:3)',
    'com.acme.Saga$$SpringCGLIB$$0.advance(<generated>)',
  ];
  const sender = thread(...saving);
  const poller = thread(...reading, 'org.jdbc.Client.query(Client.java:9)', 'com.acme.Saga.renew(Saga.java:5)');
  const lines = (looks: string[][], idle?: string[]): string[] => linesIn('jvm', { [file]: saga }, looks, idle);
  const found = [`${file}:2`, `${file}:3`];

  it('is found through proxies, also in the dump of Java 17', () => {
    expect(lines([[sender], [sender]])).toEqual(found);
    const old = ['"main" #1', 'sun.nio.ch.Net.poll(java.base@17.0.9/Native Method)', ...saving.slice(1)].join(
      '\n\tat ',
    );
    expect(lines([[old], [old]])).toEqual(found);
  });

  it.each([
    ['waits for its workers', [parked, 'java.base/java.util.concurrent.ExecutorService.close(ExecutorService.java:3)']],
    ['sleeps', [parked, 'java.base/java.lang.Thread.sleep(Thread.java:5)', 'org.retry.BackOff.close(BackOff.java:1)']],
    ['computes', ['org.crypto.Hash.close(Hash.java:1)']],
  ])('is not a thread that %s', (_, frames) => {
    const other = thread(...frames, 'com.acme.Saga.tick(Saga.java:4)');
    expect(lines([[other], [other]])).toEqual([]);
    expect(
      lines([
        [other, sender],
        [other, sender],
      ]),
    ).toEqual(found);
  });

  it('is not a poller that waits while idle too, or in one dump alone', () => {
    expect(
      lines(
        [
          [poller, sender],
          [poller, sender],
        ],
        [poller],
      ),
    ).toEqual(found);
    expect(lines([[poller, sender], [sender]])).toEqual(found);
  });

  it('is unknown if two threads may be it', () => {
    expect(
      lines([
        [poller, sender],
        [poller, sender],
      ]),
    ).toEqual([]);
  });

  it('has no line in a filter, if the framework commits by itself', () => {
    const commit = thread(...reading, 'org.apache.Chain.doFilter(Chain.java:1)', 'com.acme.Saga.filter(Saga.java:6)');
    expect(lines([[commit], [commit]])).toEqual([]);
  });

  it('has no line if the file has changed since the build', () => {
    expect(linesIn('jvm', { [file]: saga.replace('orders.save(o);', '// new') }, [[sender], [sender]])).toEqual([]);
  });

  it("takes no library's file for the project's, and finds a package in any folder", () => {
    const files = {
      'app/core/PGStream.java': 'package app.core;',
      'Saga.java': `/* package x; */\n${saga}`.replace('\n', ''),
    };
    expect(linesIn('jvm', files, [[sender], [sender]])).toEqual(['Saga.java:2', 'Saga.java:3']);
  });
});

describe('the sender in Go', () => {
  const goroutine = (state: string, ...frames: (readonly [string, string])[]): string =>
    [
      `goroutine 7 gp=0xc1 m=nil [${state}]:`,
      ...frames.map(([name, place]) => `${name}\n\t${place} +0x1d fp=0xc2`),
    ].join('\n');
  const files = {
    'shop/go.mod': 'module acme.example/shop.v2\n',
    'shop/client.go': 'package shop\nreturn http.Get(url)',
    'shop/pay/client.go': 'package pay\nreturn c.http.Do(request)',
    'shop/cmd/api/main.go': 'package main\npayments.Charge()',
    'shop/cmd/job/main.go': 'package main\npayments.Charge()',
  };
  const frames = [
    ['runtime.gopark(0x1?, {0x2, 0x3})', '/usr/local/go/src/runtime/proc.go:460'],
    ['net/http.(*Client).Do(...)', '/usr/local/go/src/net/http/client.go:2'],
    ['acme.example/shop.v2/pay.(*Client[...]).Charge(0xc0)', '/src/pay/client.go:2'],
    ['main.main.func1()', '/src/cmd/api/main.go:2'],
    ['created by main.main in goroutine 1', '/src/cmd/api/main.go:9'],
  ] as const;

  it('is found by its import path, and among several commands by its folder', () => {
    const sender = goroutine('select', ...frames);
    expect(linesIn('go', files, [[sender], [sender]])).toEqual(['shop/pay/client.go:2', 'shop/cmd/api/main.go:2']);
  });

  it.each(['runnable', 'running', 'sleep'])('is no goroutine in the state %s', (state) => {
    const other = goroutine(state, ...frames);
    expect(linesIn('go', files, [[other], [other]])).toEqual([]);
  });
});
