/** A certificate authority for one run, and one certificate that all its nodes share. */
import { createPrivateKey, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import type { TlsIdentity } from './sockets.ts';

export interface RunCertificate extends TlsIdentity {
  /** The certificate of the authority. Its key is forgotten, so it can't sign anything else. */
  readonly ca: string;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
/** In both directions, because faults move the clocks of nodes. */
const validityMs = 365 * 24 * 3_600_000;

/** `hosts`: names and IP addresses. */
export async function issueCertificate(hosts: readonly string[]): Promise<RunCertificate> {
  await import('reflect-metadata');
  const x509 = await import('@peculiar/x509');
  const newKeys = () => webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const [caKeys, keys] = await Promise.all([newKeys(), newKeys()]);
  const issuer = 'CN=Seamproof run';
  const common = {
    issuer,
    signingKey: caKeys.privateKey,
    signingAlgorithm: algorithm,
    notBefore: new Date(Date.now() - validityMs),
    notAfter: new Date(Date.now() + validityMs),
  };
  // Strict clients, such as Python's, insist on the key identifiers and usages.
  const ca = await x509.X509CertificateGenerator.create({
    ...common,
    subject: issuer,
    publicKey: caKeys.publicKey,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(caKeys.publicKey),
    ],
  });
  const cert = await x509.X509CertificateGenerator.create({
    ...common,
    subject: 'CN=Seamproof node',
    publicKey: keys.publicKey,
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.SubjectAlternativeNameExtension(
        [...new Set(hosts)].map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
      ),
      await x509.AuthorityKeyIdentifierExtension.create(caKeys.publicKey),
    ],
  });
  const pkcs8 = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  const key = createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' }).export({ format: 'pem', type: 'pkcs8' });
  return { key: key.toString(), cert: `${cert.toString('pem')}\n`, ca: `${ca.toString('pem')}\n` };
}
