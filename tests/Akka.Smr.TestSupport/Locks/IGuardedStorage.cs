namespace Akka.Smr.TestSupport.Locks;

/// <summary>
/// A number that only the lock holder may change. The storage is unaware of locks: it rejects any token lower than one that it has seen.
/// </summary>
public interface IGuardedStorage
{
    /// <summary>Reads the number. Returns null if the token is stale.</summary>
    Task<long?> Read(long token);

    /// <summary>Writes the number. Returns false if the token is stale.</summary>
    Task<bool> Write(long token, long number);
}
