using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination;

/// <summary>
/// Thrown when the store refuses a request. Nothing was changed, and a retry gets the same result until the store's state changes.
/// </summary>
public sealed class StoreRefusedException : Exception
{
    /// <summary>The session has ended or never existed.</summary>
    public const string SessionNotFound = StoreError.SessionNotFound;

    /// <summary>A transaction would change a key twice.</summary>
    public const string DuplicateKey = StoreError.DuplicateKey;

    /// <summary>The requested revision does not exist yet.</summary>
    public const string FutureRevision = StoreError.FutureRevision;

    /// <summary>The keys to be written are cached, and were not evicted from all caches in time.</summary>
    public const string Cached = StoreError.Cached;

    /// <summary>A transaction would examine too many keys, or return too much data.</summary>
    public const string TooExpensive = StoreError.TooExpensive;

    internal const string Compacted = StoreError.Compacted;

    /// <summary>Creates the exception.</summary>
    /// <param name="code">See <see cref="Code"/>.</param>
    /// <param name="message">A human-readable description.</param>
    public StoreRefusedException(string code, string message)
        : base(message) => Code = code;

    /// <summary>The machine-readable reason: one of the constants of this class, or another code.</summary>
    public string Code { get; }
}
