using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// The sender's part of the limit on aggregate ids. Only the shard knows whether a long id is new, so the sender rejects just those that
/// no version could store an event with. It does so before it hashes or copies them.
/// </summary>
internal static class IdLength
{
    private const int MaxSentCharacters = 1 << 20;

    /// <summary>Returns the reason to reject an id as <see cref="SmrRejection.TooLarge"/>, or null.</summary>
    public static string? Excess(string id) => id.Length > MaxSentCharacters ? Identifiers.Excess(id, "aggregate id") : null;
}
