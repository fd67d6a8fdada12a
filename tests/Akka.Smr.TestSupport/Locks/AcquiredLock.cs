namespace Akka.Smr.TestSupport.Locks;

/// <summary>An acquired lock, independent of how it was acquired.</summary>
/// <param name="Token">The fencing token, which is greater than those of all earlier holders.</param>
/// <param name="IsHeld">Returns true while the client may assume that it holds the lock. Once false, it stays false.</param>
/// <param name="Release">Releases the lock.</param>
public sealed record AcquiredLock(long Token, Func<bool> IsHeld, Func<ValueTask> Release);
