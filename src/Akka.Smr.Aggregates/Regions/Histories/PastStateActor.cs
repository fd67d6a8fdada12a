using System.Reflection;
using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Rebuilds;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions.Histories;

/// <summary>
/// Computes past states on the caller's node, and runs queries on them. It has a shard of its own, without a replica, in the newest
/// version of the aggregate's class. Each caller keeps its partial state, so a long history does not hold back other callers.
/// </summary>
internal sealed class PastStateActor(Props machine) : UntypedActor
{
    private UnreplicatedMachine? _runner;

    private ShardContext Shard => ((ShardActor)Runner.Current).Shard;

    private UnreplicatedMachine Runner => _runner ??= CreateRunner();

    public static IActorRef Start(ExtendedActorSystem system, string region, Props machine) =>
        system.SystemActorOf(Props.Create(() => new PastStateActor(machine)).OnStateMachineDispatcher(), $"smr-past-states-{region}");

    protected override void OnReceive(object message)
    {
        var caller = Sender;
        try
        {
            caller.Tell(message switch
            {
                Begin begin => Run(begin),
                Check check => Run(check),
                _ => Run((Replay)message),
            });
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // Props and reflection wrap the exceptions that constructors throw.
            while (thrown is TypeLoadException or TargetInvocationException && thrown.InnerException is { } cause)
                thrown = cause;
            caller.Tell(new Replayed(null, Results.Failed($"The past state cannot be computed: {thrown.Message}", default)));
        }
    }

    private UnreplicatedMachine CreateRunner()
    {
        try
        {
            var runner = new UnreplicatedMachine(machine, Context.System.Serialization);
            runner.Restore(runner.NewestVersion);
            return runner;
        }
        finally
        {
            // The actor that is constructed last receives the messages.
            Become(OnReceive);
        }
    }

    private Replayed Run(Begin request)
    {
        if (request.StartId is null || request.StartId == Shard.Starts.InitialId)
            return new Replayed(new ReplayedState(Shard.Definition.Initial), null);
        var start = request.Report is { } report ? Shard.Starts.Begin(report) : null;
        return new Replayed(start, null) { NeedsCheck = start is not null && Shard.Starts.NeedsCheck(start.Start) };
    }

    private Replayed Run(Check request) => new(
        Shard.Starts.Passes(request.Last, request.Present, out var gained)
            ? request.Past with { State = StateMembers.WithNull(request.Past.State, gained) }
            : null,
        null);

    private Replayed Run(Replay request)
    {
        var replayed = new EventReplay(Shard, Context.System.Serialization).Continue(request.Id, request.Before, request.Rows);
        return replayed.Failure is { } failure ? new Replayed(null, Results.Failed(failure.Detail, default))
            : request.Query is { } query ? new Replayed(null, Answer(request.Id, replayed.State, query))
            : new Replayed(replayed, null);
    }

    private SmrResult<object?> Answer(string id, object? state, PastQuery past)
    {
        var (query, version, utcTicks) = past;
        if (Shard.Definition.Handlers.For(query) is not { IsQuery: true })
            return Results.Rejected(SmrRejection.NotHandled, $"{Shard.Aggregate.GetType().Name} declares no query {query.GetType()}.");
        var request = new AggregateQuery(id, query) { WantsVersion = true };
        if (!EntityMessages.TryEncodeForTest(Context.System, request, query.GetType(), out var bytes, out var error))
            return Results.Rejected(SmrRejection.NotSerializable, error!);

        // Without an event or pending work, the store would drop the record, and the query would get the present initial state.
        var metadata = new AggregateMetadata(version.Incarnation, PendingEffects: version.Sequence == 0 ? 1 : 0, null);
        Shard.Store.Put(id, new AggregateRecord(version.Sequence, metadata, state));
        try
        {
            var (reply, failure) = Runner.RunQuery(bytes, new EntryId(new LogIndex(1), new Term(1)), clusterTimeTicks: 0, utcTicks);
            return failure is null ? Results.Done(reply, default) : Runner.TakeFailure(failure);
        }
        finally
        {
            Shard.Store.Remove(id);
        }
    }

    /// <summary>Asks for the state before the first event. The reply has none if it needs the shard's report.</summary>
    /// <param name="StartId">See <see cref="FirstEvent.StartId"/>; null for an id without events.</param>
    /// <param name="Report">That report; null in the first attempt.</param>
    internal sealed record Begin(ulong? StartId, StartReport? Report) : ILocalMessage;

    /// <summary>Checks an uncertain start state. The reply has the state to query, or none if the check fails.</summary>
    /// <param name="Past">The state that the caller has asked for.</param>
    /// <param name="Last">The state after as many further events as could be applied.</param>
    /// <param name="Present">See <see cref="StartReport.Present"/>.</param>
    internal sealed record Check(ReplayedState Past, ReplayedState Last, StateSummary? Present) : ILocalMessage;

    /// <summary>Applies events to a state. The reply is <see cref="Replayed"/>.</summary>
    /// <param name="Id">The aggregate's id.</param>
    /// <param name="Before">The result of the earlier events.</param>
    /// <param name="Rows">The events.</param>
    /// <param name="Query">The query to run after them; null if further events follow.</param>
    internal sealed record Replay(string Id, ReplayedState Before, List<HistoryRow> Rows, PastQuery? Query) : ILocalMessage;

    /// <summary>A user's query, with the version and the time of the last event before it.</summary>
    internal sealed record PastQuery(object Query, AggregateVersion Version, long UtcTicks);

    /// <summary>Either the state to continue with, or the call's result.</summary>
    internal sealed record Replayed(ReplayedState? State, SmrResult<object?>? Result) : ILocalMessage
    {
        /// <summary>True if a start state must pass a <see cref="Check"/>.</summary>
        public bool NeedsCheck { get; init; }
    }
}
