using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Akka.Smr.Coordination.Model;

/// <summary>Why the store refuses. It goes back as the text <c>code: sentence</c>; the codes stay as they are, the sentences are for people.</summary>
/// <param name="Code">One of the codes here.</param>
/// <param name="Sentence">For people.</param>
internal sealed record StoreError(string Code, string Sentence)
{
    /// <summary>The revision is older than the history that is kept.</summary>
    public const string Compacted = "compacted";

    /// <summary>The revision has not been yet.</summary>
    public const string FutureRevision = "future-revision";

    /// <summary>There is no such session, or it is dead.</summary>
    public const string SessionNotFound = "session-not-found";

    /// <summary>The id that the caller has chosen for a session is another's.</summary>
    public const string SessionExists = "session-exists";

    /// <summary>A session can't live that long.</summary>
    public const string TimeToLiveTooLarge = "time-to-live-too-large";

    /// <summary>A put was to keep what is there, and nothing is.</summary>
    public const string KeyNotFound = "key-not-found";

    /// <summary>A transaction would change one key twice.</summary>
    public const string DuplicateKey = "duplicate-key";

    /// <summary>A key has at least one byte.</summary>
    public const string EmptyKey = "empty-key";

    /// <summary>A put was to keep the value, and brought one.</summary>
    public const string ValueProvided = "value-provided";

    /// <summary>A put was to keep the session, and named one.</summary>
    public const string LeaseProvided = "lease-provided";

    /// <summary>A living session has it cached: recall it.</summary>
    public const string Cached = "cached";

    /// <summary>Somebody is about to write there: read it without caching, and try again later.</summary>
    public const string Recalled = "recalled";

    /// <summary>The store has as many of them as it takes.</summary>
    public const string TooMany = "too-many";

    /// <summary>A request would examine too many keys, or its reply would be too large.</summary>
    public const string TooExpensive = "too-expensive";

    /// <summary>The message makes no sense, as one of a newer version might.</summary>
    public const string Invalid = "invalid";

    private const string Separator = ": ";
    private static readonly SearchValues<char> CodeLetters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz-");

    /// <summary>See <see cref="EmptyKey"/>.</summary>
    public static StoreError OfEmptyKey { get; } = new(EmptyKey, "A key has at least one byte.");

    /// <summary>See <see cref="SessionNotFound"/>.</summary>
    public static StoreError OfMissingSession(long id) => new(SessionNotFound, $"There is no living session {id}.");

    /// <summary>Reads a refusal's text; false for a failure that is not the store's.</summary>
    /// <param name="text">The message of the failure, as it came.</param>
    /// <param name="error">What it says.</param>
    public static bool TryParse(string? text, [NotNullWhen(true)] out StoreError? error)
    {
        error = null;
        if (text is null)
            return false;
        var end = text.IndexOf(Separator, StringComparison.Ordinal);
        if (end <= 0 || text.AsSpan(0, end).ContainsAnyExcept(CodeLetters))
            return false;
        error = new StoreError(text[..end], text[(end + Separator.Length)..]);
        return true;
    }

    /// <inheritdoc />
    public override string ToString() => Code + Separator + Sentence;
}
