using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination;

/// <summary>The store has refused what was asked for, and nothing has changed. Asked again it says the same, until something else changes.</summary>
public sealed class StoreRefusedException : Exception
{
    /// <summary>The session has ended, or never was.</summary>
    public const string SessionNotFound = StoreError.SessionNotFound;

    /// <summary>A transaction would change a key twice.</summary>
    public const string DuplicateKey = StoreError.DuplicateKey;

    /// <summary>The revision that was asked for has not been yet.</summary>
    public const string FutureRevision = StoreError.FutureRevision;

    /// <summary>Others keep what was to be written in their caches, and have not let go of it in time.</summary>
    public const string Cached = StoreError.Cached;

    /// <summary>A transaction would examine too many keys, or return too much data.</summary>
    public const string TooExpensive = StoreError.TooExpensive;

    internal const string Compacted = StoreError.Compacted;

    /// <summary>Says what and why.</summary>
    /// <param name="code">See <see cref="Code"/>.</param>
    /// <param name="message">A sentence for people.</param>
    public StoreRefusedException(string code, string message)
        : base(message) => Code = code;

    /// <summary>What it is about, for programs: one of the constants here, or another word.</summary>
    public string Code { get; }
}
