using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Akka.Smr.Coordination.Model;

/// <summary>
/// The reason why the store refuses a request. It is returned as the text <c>code: sentence</c>, and the codes are stable.
/// </summary>
/// <param name="Code">One of the constants of this type.</param>
/// <param name="Sentence">A human-readable description.</param>
internal sealed record StoreError(string Code, string Sentence)
{
    /// <summary>The revision is older than the retained history.</summary>
    public const string Compacted = "compacted";

    /// <summary>The revision does not exist yet.</summary>
    public const string FutureRevision = "future-revision";

    /// <summary>The session does not exist or has expired.</summary>
    public const string SessionNotFound = "session-not-found";

    /// <summary>The session id that the caller chose is already in use.</summary>
    public const string SessionExists = "session-exists";

    /// <summary>The session's time to live or lock delay is too large.</summary>
    public const string TimeToLiveTooLarge = "time-to-live-too-large";

    /// <summary>A put asked to keep the existing value or session, but the key does not exist.</summary>
    public const string KeyNotFound = "key-not-found";

    /// <summary>A transaction would change one key twice.</summary>
    public const string DuplicateKey = "duplicate-key";

    /// <summary>The key is empty.</summary>
    public const string EmptyKey = "empty-key";

    /// <summary>A put asked to keep the existing value, but also supplied a value.</summary>
    public const string ValueProvided = "value-provided";

    /// <summary>A put asked to keep the existing session, but also specified a session.</summary>
    public const string LeaseProvided = "lease-provided";

    /// <summary>A live session has cached the key. The writer must recall it first.</summary>
    public const string Cached = "cached";

    /// <summary>A write to the range is pending. Read it without caching, and retry later.</summary>
    public const string Recalled = "recalled";

    /// <summary>A limit on the number of cached, recalled or deleted spans has been reached.</summary>
    public const string TooMany = "too-many";

    /// <summary>A request would examine too many keys, or its reply would be too large.</summary>
    public const string TooExpensive = "too-expensive";

    /// <summary>The store is being filled from etcd, and does not serve clients yet.</summary>
    public const string Importing = "importing";

    /// <summary>The request is invalid, for example because it comes from a newer version.</summary>
    public const string Invalid = "invalid";

    private const string Separator = ": ";
    private static readonly SearchValues<char> CodeCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz-");

    /// <summary>See <see cref="EmptyKey"/>.</summary>
    public static StoreError OfEmptyKey { get; } = new(EmptyKey, "The key must not be empty.");

    /// <summary>See <see cref="SessionNotFound"/>.</summary>
    public static StoreError OfMissingSession(long id) => new(SessionNotFound, $"Session {id} does not exist or has expired.");

    /// <summary>Parses the text of a refusal. Returns false if the failure did not come from the store.</summary>
    /// <param name="text">The failure message as received.</param>
    /// <param name="error">The parsed error.</param>
    public static bool TryParse(string? text, [NotNullWhen(true)] out StoreError? error)
    {
        error = null;
        if (text is null)
            return false;
        var end = text.IndexOf(Separator, StringComparison.Ordinal);
        if (end <= 0 || text.AsSpan(0, end).ContainsAnyExcept(CodeCharacters))
            return false;
        error = new StoreError(text[..end], text[(end + Separator.Length)..]);
        return true;
    }

    /// <inheritdoc />
    public override string ToString() => Code + Separator + Sentence;
}
