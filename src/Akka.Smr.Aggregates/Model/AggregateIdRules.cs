using System.Text;

namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// The limits on aggregate ids. A new id must fit the key of a projection's table on PostgreSQL, because an event that a projection cannot
/// store stops it for all aggregates. Ids that exist already, here or in the source of an import, stay valid.
/// </summary>
internal static class AggregateIdRules
{
    /// <summary>An index entry of PostgreSQL has at most 2,704 bytes, of which 12 are headers.</summary>
    public const int MaxBytes = 2692;

    private const int MaxSentCharacters = 1 << 20;

    /// <summary>Returns the reason why no new aggregate may have an id, or null. Only its shard knows whether the id is new.</summary>
    public static string? ProblemOfNew(string id)
    {
        if (id.Length > MaxBytes || Encoding.UTF8.GetByteCount(id) > MaxBytes)
        {
            return $"The aggregate id has {id.Length} characters, and exceeds the limit of {MaxBytes} bytes in UTF-8. Use a shorter one, "
                + "or its hash.";
        }

        return id.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var index
            ? $"The aggregate id has the character U+0000 at index {index}, which a database cannot store as text. Remove or encode it."
            : null;
    }

    /// <summary>
    /// Returns the sender's reason to reject an id as <see cref="SmrRejection.TooLarge"/>, or null. No version could store an event with
    /// such an id. The sender checks that before it hashes or copies the id.
    /// </summary>
    public static string? Excess(string id) => id.Length > MaxSentCharacters ? ProblemOfNew(id) : null;
}
