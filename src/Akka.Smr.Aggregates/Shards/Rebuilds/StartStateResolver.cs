using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards.Rebuilds;

/// <summary>
/// Finds the state to which an aggregate's events are applied again, and gives it the present types. A start state that is not certain is
/// checked against the aggregate's present state. It must run on the shard's thread.
/// </summary>
internal sealed class StartStateResolver(ShardContext shard, Akka.Serialization.Serialization serialization)
{
    // The room in a reply for everything but the state.
    private const int ReplyOverheadBytes = 4096;

    private readonly EntityStateCodec _codec = new(serialization, shard.Definition.StateType);

    /// <summary>The id that the first event of a new aggregate would get from this code.</summary>
    public ulong InitialId => StartStates.IdOf(Initial.Bytes, shard.Api.ActiveVersion);

    private InitialState Initial => field ??= new InitialState(shard.Definition.Initial, _codec);

    /// <summary>Describes why the events of an aggregate must not be applied to the state that <see cref="Begin"/> has chosen.</summary>
    public static string DescribeDoubt(StartKind kind) => kind == StartKind.Lost
        ? "it began with another initial state than the present one, which its shard has not kept or this code cannot read"
        : "it began before feature level 11, and its events no longer give its present state. The initial state has changed since, or "
            + "an event handler has changed without a new [StateMachineVersion]";

    /// <summary>Looks up the start state of an aggregate of this shard.</summary>
    public StartReport Find(FirstEvent first)
    {
        if (first.StartId == InitialId)
            return new StartReport(StartKind.Recorded, 0, []);
        var isNamed = first.StartId != 0;
        return (isNamed ? shard.Store.StartStates.Find(first.StartId) : shard.Store.StartStates.At(first.UtcTicks)) switch
        {
            { Bytes: [_, ..] } known => new StartReport(isNamed ? StartKind.Recorded : StartKind.Assumed, known.Version, known.Bytes),
            null when !isNamed => StartReport.Unknown,
            _ => new StartReport(StartKind.Lost, 0, []),
        };
    }

    /// <summary>Like <see cref="Find"/>, for another node, whose initial state may differ from this one's.</summary>
    public StartReport Report(string id, FirstEvent first, int maxReplyBytes)
    {
        var report = first.StartId == InitialId ? new StartReport(StartKind.Recorded, shard.Api.ActiveVersion, Initial.Bytes) : Find(first);

        // The reply has the state in Base64.
        if (report.Bytes.Length > 0 && (4L * report.Bytes.Length / 3) + ReplyOverheadBytes > maxReplyBytes)
            report = new StartReport(report.Kind == StartKind.Assumed ? StartKind.Assumed : StartKind.Lost, 0, []);
        if (report.Kind == StartKind.Assumed && !NeedsCheck(report.Kind))
            return report;
        try
        {
            return report with { Present = Summarize(shard.Store.Find(id)) };
        }
        catch (UnreadableStateException)
        {
            // The events may be readable nevertheless.
            return report;
        }
    }

    /// <summary>Returns the state before the first event. It is the initial state if the reported one is unreadable.</summary>
    public ReplayedState Begin(StartReport report)
    {
        if (report.Bytes is [])
            return new ReplayedState(shard.Definition.Initial) { Start = report.Kind };
        try
        {
            // A caller may have the next version already.
            var isOld = report.Version < shard.Api.OldestVersion && shard.Definition.Upgrade is not null;
            return new ReplayedState(isOld ? Convert(report.Bytes) : Decode(report)) { Start = report.Kind };
        }
        catch (UnreadableStateException)
        {
            return new ReplayedState(shard.Definition.Initial) { Start = StartKind.Lost };
        }
    }

    /// <summary>Returns true if a start state needs the check. In a later version, a corrected handler explains any difference.</summary>
    public bool NeedsCheck(StartKind kind) => kind == StartKind.Lost || (kind == StartKind.Assumed && shard.Api.ActiveVersion == 1);

    /// <summary>Returns null for an aggregate whose state cannot be compared with the result of its events.</summary>
    public StateSummary? Summarize(AggregateRecord? record)
    {
        if (record is not { Sequence: > 0, Metadata.EventHash: >= EventHash.Empty } || shard.Hasher.Omits(record.State))
            return null;
        var (shape, value) = shard.Hasher.Of(record.State).Full;
        return new StateSummary(record.Sequence, record.Metadata.EventHash, shape, value, StateMembers.NullIn(record.State), InitialId)
        {
            IsImported = record.Metadata.LastImported > 0,
        };
    }

    /// <summary>Checks a start state. An assumed one passes unless a difference is found, and a lost one only if none is.</summary>
    /// <param name="replayed">The result of the aggregate's events.</param>
    /// <param name="present">The aggregate's state; null if it is unknown.</param>
    /// <param name="gained">The members that the aggregate has left null, because its start state did not have them yet.</param>
    public bool Passes(ReplayedState replayed, StateSummary? present, out IReadOnlyList<string> gained)
    {
        gained = [];
        var withoutEvidence = replayed.Start != StartKind.Lost;
        if (present is null || replayed.Failure is not null || replayed.Hash != present.EventHash || shard.Hasher.Omits(replayed.State))
            return withoutEvidence;
        List<string> unset = [.. present.NullMembers.Except(StateMembers.NullIn(replayed.State))];
        var (shape, value) = shard.Hasher.Of(StateMembers.WithNull(replayed.State, unset)).Full;
        if (shape == present.Shape && value == present.Value)
        {
            gained = unset;
            return true;
        }

        var hasOtherCode = shape != present.Shape && present.InitialId != InitialId;
        return withoutEvidence && (hasOtherCode || present.IsImported);
    }

    /// <summary>Converts a start state at the switch to this version, because a later release may lack the conversion.</summary>
    public StartState Upgrade(StartState previous) =>
        previous with { Version = shard.Api.OldestVersion, Bytes = TryConvert(previous.Bytes) };

    private byte[] TryConvert(byte[] bytes)
    {
        try
        {
            return bytes is [] ? [] : _codec.EncodeWith(Feature.DomainValues, Convert(bytes));
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // No aggregate has this state, so it must not keep the shard from switching.
            return [];
        }
    }

    private object? Decode(StartReport report)
    {
        if (Initial.Matches(report.Bytes))
            return shard.Definition.Initial;
        var state = _codec.Decode(report.Bytes);
        if (state?.GetType() != shard.Definition.Initial?.GetType() || StateMembers.StoredIn(report.Bytes) is not { } stored)
            return state;

        // Only a new version may compute a new member from stored events. Otherwise its zero is what the aggregate has had.
        return WithNewMembers(state, stored, replacesValues: report.Version < shard.Api.ActiveVersion);
    }

    private object? Convert(byte[] bytes)
    {
        var upgrade = shard.Definition.Upgrade!;
        var old = new EntityStateCodec(serialization, upgrade.OldState).Decode(bytes);
        try
        {
            return WithNewMembers(upgrade.Convert(StateCopy.Of(old)), StateMembers.StoredIn(bytes) ?? [], replacesValues: false);
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The function need not expect a state without events.
            return StateMembers.WithMembersOf(shard.Definition.Initial, old, static (_, _) => true);
        }
    }

    /// <summary>Gives the members that a start state did not have their initial values, so that a rebuild can fill them.</summary>
    private object? WithNewMembers(object? state, HashSet<string> stored, bool replacesValues)
    {
        var present = StateMembers.StoredIn(Initial.Bytes) ?? [];
        return StateMembers.WithMembersOf(state, shard.Definition.Initial, Takes);

        bool Takes(string name, object? value) => present.Contains(name) && !stored.Contains(name) && (replacesValues || value is null);
    }
}
