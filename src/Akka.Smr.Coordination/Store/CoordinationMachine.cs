using Akka.Actor;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The store as a replicated actor. It receives the messages of store.proto and applies them to a <see cref="StoreState"/>.
/// </summary>
[StateMachineVersion(2, Since = 1)]
internal sealed class CoordinationMachine : StateMachineActor<StoreState>
{
    private const string SessionTimer = "sessions";

    /// <summary>Called by the actor system.</summary>
    public CoordinationMachine()
        : base(StoreState.Initial)
    {
        // The log cannot be read without this package's serializer, and the extension may not have been started on this node yet.
        ActorBase.Context.System.Settings.InjectTopLevelFallback(CoordinationSettings.Reference);

        Change<PutRequest>(KeyCommands.Put);
        Change<DeleteRangeRequest>(KeyCommands.Delete);
        Change<TxnRequest>(Transact);
        Change<PutNext>(KeyCommands.PutNext);
        Change<CompactionRequest>(KeyCommands.Compact);
        Change<ChangeAccess>(AccessCommands.Change);
        Change<OpenSession>(SessionCommands.Open);
        Change<KeepAlive>(SessionCommands.KeepAlive);
        Change<CloseSession>(SessionCommands.Close);
        Change<TakeCache>(CacheCommands.Acquire);
        Change<RecallCache>(CacheCommands.Recall);
        Change<ReturnCache>(CacheCommands.Return);
        Change<LimitHistory>(StoreCommands.Limit);
        Command<EndSessions>((state, _) => (WithTimer(SessionCommands.EndDue(state with { TimerAt = 0 }, Now)), null));

        Read<RangeRequest>(KeyQueries.Range);
        Read<ReadTxn>(KeyQueries.Transact);
        Read<GetSessions>(SessionCommands.List);
        Read<ReadChanges>(HistoryReader.Read);
        Read<GetCacheHolders>(CacheCommands.List);
        Read<GetStoreStatus>(StoreCommands.Status);

        Snapshot<StorePart>(StoreParts.Split, StoreState.Initial, StoreParts.Add, isStable: true);
        Digest(StoreParts.Write);
        DeclareSuccession((state, succession) => StoreSuccession.Continue(state, succession, Log));
        DeclareSize(
            "keys, values and history",
            "Delete keys, compact the history, or lower akka.smr.coordination.history.max-bytes.",
            static state => state.KeyBytes + ((long)state.Keys.Count * History.EventBytes) + state.History.Bytes);
    }

    private delegate (StoreState Next, object Reply) CommandHandler<in T>(StoreState state, T command, in CommandContext now);

    private delegate object QueryHandler<in T>(StoreState state, T query, in CommandContext now);

    private CommandContext Now => new(Apply.ClusterTime.Ticks, Apply.Index, Apply.Term);

    // Members that run version 1 do not know the limits, so no member applies them before version 2 is active.
    private (StoreState Next, object Reply) Transact(StoreState state, TxnRequest request, in CommandContext now) =>
        KeyCommands.Transact(state, Apply.Version >= 2 ? request : new TxnRequest(request) { Limits = null }, now);

    private void Change<T>(CommandHandler<T> command)
        where T : IStoreMessage => Command<T>((state, message) =>
    {
        if (AccessRules.Check(state, message) is { } denied && new StateMachineApi(this).CommandHas(Feature.StoredUsers))
            return (state, Fail(denied.ToString()));
        var (next, reply) = command(state, message, Now);
        return reply is StoreError error ? (state, Fail(error.ToString())) : (WithTimer(next), reply);
    });

    private void Read<T>(QueryHandler<T> query)
        where T : IStoreMessage => Query<T>((state, message) =>
    {
        var reply = AccessRules.Check(state, message) ?? query(state, message, Now);
        return reply is StoreError error ? Fail(error.ToString()) : reply;
    });

    // Keep-alives postpone expiry without moving the timer. When it fires early, it finds nothing to expire and is set again.
    private StoreState WithTimer(StoreState state)
    {
        if (state.Sessions.Next is not { } next || (state.TimerAt != 0 && state.TimerAt <= next.EndsAt))
            return state;
        var wait = Math.Max(0, next.EndsAt - Apply.ClusterTime.Ticks);
        Timers.StartSingleTimer(SessionTimer, new EndSessions(), TimeSpan.FromTicks(wait));
        return state with { TimerAt = next.EndsAt };
    }
}
