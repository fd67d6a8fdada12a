namespace Akka.Smr.Coordination.Locks;

/// <summary>What was to be done only by its holder was not done: the lock, the leadership or the item is not held any more.</summary>
public sealed class NoLongerHeldException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="what">What was held, for people.</param>
    public NoLongerHeldException(string what)
        : base($"{what} is not held any more, and nothing was done.")
    {
    }
}
