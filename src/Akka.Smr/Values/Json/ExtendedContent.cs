using System.Runtime.Serialization;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Converters;

namespace Akka.Smr.Values.Json;

/// <summary>
/// Marks JSON that versions before 1.2.0 would read with other values: they skip a private member with <c>[JsonInclude]</c>, and take the
/// text of a <c>JsonNode</c> for a string value. The mark is a comment after the JSON, which those versions refuse.
/// </summary>
internal static class ExtendedContent
{
    /// <summary>Starts with a tab, so it occurs in no JSON string and is not part of the <see cref="ComparisonForm"/>.</summary>
    public const string Mark = "\t/*4*/";

    /// <summary>Replaces the mark if the JSON has a <see cref="StandIn"/>, which 1.2.0 would skip. It refuses two comments.</summary>
    public const string StandInMark = Mark + "/*8*/";

    /// <summary>True if a payload, or one that is nested in it, has the <see cref="StandInMark"/>.</summary>
    public static bool HasStandIn(ReadOnlySpan<byte> payload) => payload.IndexOf("\t/*4*//*8*/"u8) >= 0;

    /// <summary>True if a payload, or one that is nested in it, has the mark.</summary>
    public static bool IsIn(ReadOnlySpan<byte> payload) => payload.IndexOf("\t/*4*/"u8) >= 0;

    /// <summary>Creates the error for marked JSON in an entry that an earlier version may apply.</summary>
    public static SerializationException NeedsUpgrade() => new(
        "The message has a JsonElement, JsonDocument or JsonNode, or a private member with [JsonInclude]. These need version 1.2.0 on "
        + "all members and all listed nodes of a standby.");
}
