/** Returns the milliseconds of CPU that a function uses. Each test file has its own process, so a busy machine adds none. */
export function cpuTime(work: () => unknown): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}
