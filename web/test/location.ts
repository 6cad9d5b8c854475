// Node has no address of a page.
if (!("document" in globalThis)) globalThis.location = new URL("http://localhost/") as unknown as Location;
