namespace Akka.Smr.Coordination.Locks;

/// <summary>
/// Thrown when an operation requires a lock, leadership or queue item that is no longer held. The operation had no effect.
/// </summary>
public sealed class NoLongerHeldException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="what">A human-readable description of the lock, leadership or item.</param>
    public NoLongerHeldException(string what)
        : base($"{what} is not held any more. The operation had no effect.")
    {
    }
}
