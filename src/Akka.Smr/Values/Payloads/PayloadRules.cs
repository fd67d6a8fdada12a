using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// Everything except the value and the node's settings that decides how a payload is written or read. <see cref="RulesFor"/> derives the
/// rules, and <see cref="PayloadSession.Rules"/> has those in force. The default value applies outside any payload and any command.
/// </summary>
internal readonly record struct PayloadRules
{
    /// <summary>The purpose of the payload that is being written.</summary>
    public PayloadUse Use { get; init; }

    /// <summary>The format that the payload's readers require; zero if no payload is being written.</summary>
    public PayloadFormatVersion Format { get; init; }

    /// <summary>True if the first format refuses nesting that its readers refuse. The other formats always do.</summary>
    public bool LimitsDepth { get; init; }

    /// <summary>True if one node chooses the bytes, so that they need not match those of any other node.</summary>
    public bool IsLocal { get; init; }

    /// <summary>True if replicas compare the bytes: they have the <see cref="CanonicalOrder"/>, and mark unset members.</summary>
    public bool IsCompared { get; init; }

    /// <summary>True if the second format is written instead of the fourth, as version 1.1 does.</summary>
    public bool WritesAsEarlier { get; init; }

    /// <summary>True if the fourth format is read as the second, as version 1.1 does.</summary>
    public bool ReadsAsEarlier { get; init; }

    /// <summary>
    /// True if comparers are not written. Versions before 1.2.0 skip them, so no state may rely on one while such a replica may exist.
    /// </summary>
    public bool OmitsComparers { get; init; }

    /// <summary>True if stored comparers are not read.</summary>
    public bool IgnoresComparers { get; init; }

    /// <summary>True if no setting tolerates an unknown comparer, because other replicas may have it.</summary>
    public bool RequiresComparers { get; init; }

    /// <summary>True if collections are read without their <see cref="OwnersComparers"/>.</summary>
    public bool IgnoresOwnersComparers { get; init; }

    /// <summary>True if JSON that does not fit its types is an error, although <see cref="ChangedTypes"/> could convert it.</summary>
    public bool RequiresStoredTypes { get; init; }

    /// <summary>True if a number or time is converted only to a wider type; see <see cref="ScalarConversion"/>.</summary>
    public bool RequiresWiderTypes { get; init; }

    /// <summary>True if objects list their <see cref="DroppedMembers"/>. Bytes that are compared or hashed must not.</summary>
    public bool ListsDropped { get; init; }

    /// <summary>True if the stack traces of <see cref="ExceptionFields"/> are not written, although the bytes are not compared.</summary>
    public bool OmitsStackTraces { get; init; }

    /// <summary>The feature level of the logged command that is running or whose result is recomputed; otherwise zero.</summary>
    public int Level { get; init; }

    /// <summary>True to write and read as version 1.2.0 does, without the <see cref="CommonTypes"/>. Marked JSON is still read.</summary>
    public bool PrecedesCommonTypes { get; init; }

    /// <summary>True to write and compare as version 1.3.0 does, without <see cref="Feature.DomainValues"/>.</summary>
    public bool PrecedesDomainValues { get; init; }

    /// <summary>
    /// True if reading fails where it does in version 1.3.0. Only a check sets it: stored data is read at every level, because the
    /// alternative is a stop.
    /// </summary>
    public bool RefusesDomainValues { get; init; }

    /// <summary>True for a request that is not in the log yet. A constructor's exception rejects it.</summary>
    public bool IsFromClient { get; init; }

    /// <summary>True if a union must hold one of its cases. Stored data is read regardless, because the alternative is a stop.</summary>
    public bool RequiresUnionCases { get; init; }

    /// <summary>Verifies each payload that is written; null if nothing is checked.</summary>
    public IPayloadCheck? Check { get; init; }

    /// <summary>Replaces this node's serializers with those of a node with or without remoting; null to keep them.</summary>
    public RemotingSerializers? Variant { get; init; }

    /// <summary>The command, without its envelope, whose results are being written; otherwise null.</summary>
    public object? Command { get; init; }

    /// <summary>Restricts the types that are read; null if all are allowed.</summary>
    public AllowedTypes.Restriction? Restriction { get; init; }

    /// <summary>Receives the members that the read of a marked request skips; null for any other read.</summary>
    public MarkedRead? Marked { get; init; }

    /// <summary>True if an envelope stores the <see cref="RequestMark"/> of its message.</summary>
    public bool StoresMark { get; init; }

    /// <summary>Receives the enum properties that are written unset; null if none are collected.</summary>
    public List<UnsetEnum>? UnsetEnums { get; init; }

    /// <summary>The format that is written. Every reader of the second format reads the fourth.</summary>
    public PayloadFormatVersion WrittenFormat =>
        Format == PayloadFormatVersion.Second && IsLocal && !WritesAsEarlier ? PayloadFormatVersion.Fourth : Format;

    /// <summary>True if enum values are written as <see cref="EnumNames"/>; false for numbers, as version 1.0.0 writes them.</summary>
    public bool WritesEnumNames => IsLocal || Use == PayloadUse.State || Format >= PayloadFormatVersion.Third;

    /// <summary>Returns true if a feature applies to the results of the current command.</summary>
    public bool Has(Feature feature) => Level >= feature.Level;
}
