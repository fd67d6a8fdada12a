using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Serializers;
using static Akka.Smr.Values.Payloads.PayloadFormatVersion;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// The table of <see cref="PayloadRules"/>. A row keeps the enclosing rules that it does not name, so the rules of a command reach its
/// outputs, and those of an envelope reach the payloads inside it. Therefore call a row where it is used, and never store its result.
/// </summary>
/// <remarks>
/// Logged entries must replay to the same bytes, so a row may change only from a new <see cref="PayloadRules.Level"/> on. Version 1.0 may
/// apply any entry that is not checked, and version 1.1 any that is not strict.
/// </remarks>
internal static class RulesFor
{
    private static ref readonly PayloadRules Outer => ref PayloadSession.Rules;

    // Activities, for PayloadSession.Enter.

    /// <summary>Reading or writing a group's data at a feature level. Outside this row, payloads have the types of the newest.</summary>
    public static PayloadRules AtLevel(int level) => Outer with
    {
        PrecedesCommonTypes = level < Feature.CommonTypes.Level,
        PrecedesDomainValues = level < Feature.DomainValues.Level,
    };

    /// <summary>Checking that every replica of a group at a feature level could read a payload.</summary>
    public static PayloadRules CheckingAt(int level) => Outer with
    {
        PrecedesDomainValues = level < Feature.DomainValues.Level,
        RefusesDomainValues = level < Feature.DomainValues.Level,
    };

    /// <summary>Running a logged command, which may write outputs, rows and the states of entities.</summary>
    /// <param name="kind">The kind of its entry.</param>
    /// <param name="level">The feature level at its entry.</param>
    /// <param name="hasDecider">True for a state machine whose entities choose their format themselves.</param>
    /// <param name="unsetEnums">Receives the unset enums of a strict entry.</param>
    public static PayloadRules RunningCommand(EntryKind kind, int level, bool hasDecider, List<UnsetEnum> unsetEnums) => AtLevel(level) with
    {
        Level = level,
        IsCompared = kind.IsChecked,
        WritesAsEarlier = !kind.IsStrict && !hasDecider,
        UnsetEnums = kind.IsStrict ? unsetEnums : null,
    };

    /// <summary>Reading the command of an entry. Only clients send the fourth format before the group's entries are strict.</summary>
    public static PayloadRules ReadingEntry(EntryKind kind) => Outer with
    {
        ReadsAsEarlier = !kind.IsStrict && kind.Unchecked != EntryKind.TimeDue && kind.Unchecked != EntryKind.EffectAnswer,
        IgnoresComparers = !kind.IsStrict,

        // An entry that is not vetted may have been skipped as unreadable, which is part of the digest.
        RequiresStoredTypes = MayBeSkipped(kind),
        RefusesDomainValues = MayBeSkipped(kind),
    };

    /// <summary>Reading a request that is not in the log yet.</summary>
    public static PayloadRules ReadingFromClient(AllowedTypes.Restriction? restriction) =>
        Outer with { Restriction = restriction, IsFromClient = true };

    /// <summary>Like <see cref="ReadingFromClient"/>, for a request that a handler is to run.</summary>
    public static PayloadRules ReadingRequest(AllowedTypes.Restriction? restriction, bool hasUnionCases) =>
        ReadingFromClient(restriction) with { RequiresUnionCases = hasUnionCases };

    /// <summary>Reading an effect's result, or a message about which a leader asks.</summary>
    public static PayloadRules ReadingUnlogged() => Outer with { RequiresUnionCases = true };

    /// <summary>Reading a stored value that a client has sent back.</summary>
    public static PayloadRules ReadingRestricted(AllowedTypes.Restriction? restriction) => Outer with { Restriction = restriction };

    /// <summary>Reading a request that may have a <see cref="RequestMark"/>.</summary>
    public static PayloadRules ReadingMarked(MarkedRead? marked) => Outer with { Marked = marked };

    /// <summary>Reading a message for a handler.</summary>
    public static PayloadRules ReadingForHandler() =>
        Outer with { RequiresComparers = true, IgnoresOwnersComparers = true, RequiresWiderTypes = true };

    /// <summary>Reading what this node has just written, as a check. It must not rely on anything that a later reader may lack.</summary>
    /// <param name="hasOwnersComparers">True if every reader applies <see cref="OwnersComparers"/>.</param>
    public static PayloadRules ReadingBack(bool hasOwnersComparers = false) => Outer with
    {
        RequiresStoredTypes = true,
        IgnoresOwnersComparers = !hasOwnersComparers,
        RefusesDomainValues = Outer.PrecedesDomainValues,
    };

    /// <summary>Taking a snapshot or a copy of the state, or comparing values by their JSON.</summary>
    public static PayloadRules Saving(bool omitsComparers) => Outer with { OmitsComparers = omitsComparers };

    /// <summary>Writing replies outside a command, for a comparison between releases or replicas.</summary>
    public static PayloadRules ComparingReplies() => Outer with { IsCompared = true };

    // Payloads that every replica computes, for UserPayload.Encode.

    /// <summary>The reply to a logged command.</summary>
    public static PayloadRules Reply(EntryKind kind, PayloadFormatVersion format, IPayloadCheck? check) =>
        Payload(PayloadUse.Reply, format) with { LimitsDepth = kind.IsChecked, Check = kind.IsStrict ? check : null };

    /// <summary>A timer message, effect or event of a logged command.</summary>
    public static PayloadRules Output(EntryKind kind, PayloadFormatVersion format, IPayloadCheck check) =>
        Reply(kind, format, check) with { Use = PayloadUse.Request };

    /// <summary>A reply or output as another replica would have written it. The variant is null for this node's serializers.</summary>
    public static PayloadRules Recomputed(PayloadUse use, PayloadFormatVersion format, int level, RemotingSerializers? variant) =>
        Payload(use, format) with
        {
            Level = level,
            PrecedesCommonTypes = AtLevel(level).PrecedesCommonTypes,
            PrecedesDomainValues = AtLevel(level).PrecedesDomainValues,
            IsCompared = format == Fourth,
            Variant = variant,
        };

    /// <summary>The value in a table's row.</summary>
    public static PayloadRules Row() => Payload(PayloadUse.State, Outer.WritesAsEarlier ? Second : Fourth) with { OmitsStackTraces = true };

    // Payloads that one node chooses, for UserPayload.Encode.

    /// <summary>A client's request.</summary>
    public static PayloadRules Request(PayloadFormatVersion format, IPayloadCheck? check) => Sent() with { Format = format, Check = check };

    /// <summary>The reply to a query or in a decision.</summary>
    public static PayloadRules LocalReply(PayloadFormatVersion format, IPayloadCheck? check) =>
        Sent() with { Use = PayloadUse.Reply, Format = format, Check = check };

    /// <summary>Any other message, or the state of an entity. States are immutable, so shared references need not be tracked.</summary>
    public static PayloadRules Message() => Payload(PayloadUse.Request, Second) with { IsLocal = true };

    /// <summary>A <see cref="Message()"/> in a decision, a state or a fingerprint, which versions before 1.2.0 may use too.</summary>
    public static PayloadRules Message(bool omitsComparers) => Message() with { OmitsComparers = omitsComparers };

    /// <summary>A <see cref="Message()"/> that is no state, and that nodes with older types of the application may read.</summary>
    public static PayloadRules Sent() => Message() with { ListsDropped = true };

    /// <summary>The timer message or effect of a decision, which a leader with older types may run.</summary>
    public static PayloadRules Scheduled() => Sent() with { StoresMark = true };

    /// <summary>The result of an effect.</summary>
    public static PayloadRules EffectResult(IPayloadCheck check) => Sent() with { Check = check };

    /// <summary>The state of an entity, exactly as version 1.1 writes it.</summary>
    public static PayloadRules EarlierEntity() => Message() with { WritesAsEarlier = true };

    // Payloads inside an envelope, for UserPayload.Encode.

    /// <summary>A message in its envelope, which decides whether it has every member and names its enum values.</summary>
    public static PayloadRules Nested() => Payload(PayloadUse.Request, Second);

    /// <summary>A <see cref="Nested"/> message that is imported from another system, and so has a check of its own.</summary>
    public static PayloadRules Imported(IPayloadCheck check) => Nested() with { Check = check };

    /// <summary>An event in its envelope. Outside a payload, as when Akka.Remote sends the envelope, it has every member.</summary>
    public static PayloadRules Content() => Outer.Format == default ? Sent() : Nested();

    /// <summary>A payload with no further rule, such as a part of a snapshot. Every row for a payload starts from this one.</summary>
    public static PayloadRules Payload(PayloadUse use, PayloadFormatVersion format) =>
        Outer with { Use = use, Format = format, LimitsDepth = true };

    // The formats of a logged command's results.

    /// <summary>Returns the format of a logged command's timer messages, events and effects.</summary>
    public static PayloadFormatVersion OutputFormatOf(ReadOnlyMemory<byte> command, EntryKind kind) =>
        kind.IsStrict ? Fourth : kind.IsChecked ? Third : UserPayload.FormatOf(command);

    /// <summary>Like <see cref="OutputFormatOf"/>, for the reply. A caller that sent the first format may read no other.</summary>
    public static PayloadFormatVersion ReplyFormatOf(ReadOnlyMemory<byte> command, EntryKind kind) =>
        UserPayload.FormatOf(command) == First ? First : OutputFormatOf(command, kind);

    private static bool MayBeSkipped(EntryKind kind) =>
        !kind.IsVetted && kind.Unchecked != EntryKind.TimeDue && kind.Unchecked != EntryKind.EffectAnswer;
}
