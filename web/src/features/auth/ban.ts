// Reads the server's refusal of a banned client. A close frame has only this text, so there is no field to read instead.

export interface Ban {
  subject: "account" | "address";
  until: string | undefined;
  reason: string | undefined;
}

export function parseBan(refusal: string): Ban | undefined {
  const [, subject, until, reason] = /^this (account|address) is banned(?: until (\d{4}-[\dT:+-]+\dZ?))?(?:: (.+))?$/s.exec(refusal) ?? [];
  return subject ? { subject: subject as Ban["subject"], until, reason } : undefined;
}
