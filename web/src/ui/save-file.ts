const keepBlobFor = 60_000; // Safari reads it only after the user has agreed

/** Lets the browser download a file that the page has. */
export function saveFile(content: Blob, name: string): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), keepBlobFor);
}
