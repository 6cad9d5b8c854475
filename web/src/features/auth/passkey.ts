// WebAuthn with the server's JSON. Browsers have their own conversions only since 2025, and password managers replace them.

type Encoded<T> = Omit<T, "id"> & { id: string };
type Descriptors = Encoded<PublicKeyCredentialDescriptor>[] | undefined;

const decode = (text: string) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
const encode = (data: ArrayBuffer): string => btoa(String.fromCharCode(...new Uint8Array(data))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
const descriptors = (list: Descriptors = []) => list.map((d) => ({ ...d, id: decode(d.id) }));

/** It is false without HTTPS. */
export const hasPasskeys = (): boolean => "PublicKeyCredential" in window;

const responseOf = ({ id, type, response }: PublicKeyCredential, fields: object): string =>
  JSON.stringify({ id, rawId: id, type, response: { clientDataJSON: encode(response.clientDataJSON), ...fields } });

export async function createPasskey(options: string): Promise<string> {
  const o = JSON.parse(options) as Pick<PublicKeyCredentialCreationOptions, "rp" | "pubKeyCredParams"> & { challenge: string; user: Encoded<PublicKeyCredentialUserEntity>; excludeCredentials: Descriptors };
  const publicKey = { ...o, challenge: decode(o.challenge), user: { ...o.user, id: decode(o.user.id) }, excludeCredentials: descriptors(o.excludeCredentials) };
  const credential = (await navigator.credentials.create({ publicKey })) as PublicKeyCredential;
  const r = credential.response as AuthenticatorAttestationResponse;
  return responseOf(credential, { attestationObject: encode(r.attestationObject), transports: r.getTransports?.() });
}

export async function signWithPasskey(options: string): Promise<string> {
  const o = JSON.parse(options) as { challenge: string; allowCredentials: Descriptors };
  const publicKey = { ...o, challenge: decode(o.challenge), allowCredentials: descriptors(o.allowCredentials) };
  const credential = (await navigator.credentials.get({ publicKey })) as PublicKeyCredential;
  const r = credential.response as AuthenticatorAssertionResponse;
  return responseOf(credential, { authenticatorData: encode(r.authenticatorData), signature: encode(r.signature) });
}
