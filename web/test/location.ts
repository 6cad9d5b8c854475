// Node has no address of a page.
if (!("document" in globalThis)) globalThis.location = new URL("http://localhost/") as unknown as Location;

// Node's own localStorage needs a file, and warns without one.
if (!("document" in globalThis)) Reflect.deleteProperty(globalThis, "localStorage");
