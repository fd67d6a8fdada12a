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
        Change<ChangeAccess>(ChangeAccess);
        Change<OpenSession>(SessionCommands.Open);
        Change<KeepAlive>(SessionCommands.KeepAlive);
        Change<CloseSession>(SessionCommands.Close);
        Change<TakeCache>(CacheCommands.Acquire);
        Change<RecallCache>(CacheCommands.Recall);
        Change<ReturnCache>(CacheCommands.Return);
        Change<LimitHistory>(StoreCommands.Limit);
        Change<StagePart>(StagedParts.Stage);
        Change<DropStaged>(StagedParts.Drop);
        Change<RunStaged>(RunStaged);
        Change<ImportStep>(Import);
        Command<EndSessions>((state, _) => (WithTimer(SessionCommands.EndDue(state with { TimerAt = 0 }, Now)), null));

        Read<RangeRequest>(LargeValues.Range);
        Read<ReadTxn>(KeyQueries.Transact);
        Read<GetSessions>(SessionCommands.List);
        Read<ReadChanges>(LargeValues.Changes);
        Read<ReadValue>(LargeValues.Read);
        Read<CompareImport>(ImportCommands.Compare);
        Read<GetCacheHolders>(CacheCommands.List);
        Read<GetStoreStatus>(StoreCommands.Status);

        Snapshot<StorePart>(StoreParts.Split, StoreState.Initial, StoreParts.Add, isStable: true);
        Digest(StoreParts.Write);
        DeclareSuccession((state, succession) => StoreSuccession.Continue(state, succession, Log));
        DeclareSize(
            "keys, values and history",
            "Delete keys, compact the history, or lower akka.smr.coordination.history.max-bytes.",
            static state => state.KeyBytes + ((long)state.Keys.Count * History.EventBytes) + state.History.Bytes + state.Staged.Bytes);
    }

    private delegate (StoreState Next, object Reply) CommandHandler<in T>(StoreState state, T command, in CommandContext now);

    private delegate object QueryHandler<in T>(StoreState state, T query, in CommandContext now);

    private StateMachineApi Api => new(this);

    private CommandContext Now => new(Apply.ClusterTime.Ticks, Apply.Index, Apply.Term);

    // Members that run version 1 do not know the limits, so no member applies them before version 2 is active.
    private (StoreState Next, object Reply) Transact(StoreState state, TxnRequest request, in CommandContext now) =>
        KeyCommands.Transact(state, Apply.Version >= 2 ? request : new TxnRequest(request) { Limits = null }, now);

    private (StoreState Next, object Reply) ChangeAccess(StoreState state, ChangeAccess request, in CommandContext now)
    {
        var (next, reply) = AccessCommands.Change(state, request, now);
        var enables = next.Access.IsEnabled && !state.Access.IsEnabled;
        return (enables && Api.CommandHas(Feature.LeaseGrace) ? LeaseGrace.Start(next, now.Ticks) : next, reply);
    }

    private (StoreState Next, object Reply) Import(StoreState state, ImportStep step, in CommandContext now) =>
        ImportCommands.Step(state, step, now, replacesPasswords: Api.CommandHas(Feature.ImportedPasswords));

    private (StoreState Next, object Reply) RunStaged(StoreState state, RunStaged request, in CommandContext now)
    {
        var rest = state with { Staged = state.Staged.Without(request.Id) };
        return state.Staged.Assemble(request) switch
        {
            { Put: { } put } => Run(rest, put, KeyCommands.Put),
            { Txn: { } transaction } => Run(rest, transaction, Transact),
            { Import: { } step } => Run(rest, step, Import),
            _ => (state, new StoreError(StoreError.TooMany, "The request was not applied, because its first parts have expired. Retry.")),
        };
    }

    private (StoreState Next, object Reply) Run<T>(StoreState state, T message, CommandHandler<T> command)
        where T : IStoreMessage
    {
        var isExempt = message is KeepAlive renewal && LeaseGrace.Covers(state, renewal, Apply.ClusterTime.Ticks);
        if (!isExempt && AccessRules.Check(state, message) is { } denied && Api.CommandHas(Feature.StoredUsers))
            return (state, denied);
        return ImportCommands.Check(state, message) is { } importing ? (state, importing) : command(state, message, Now);
    }

    private void Change<T>(CommandHandler<T> command)
        where T : IStoreMessage => Command<T>((state, message) =>
    {
        var (next, reply) = Run(StagedParts.Expire(state, Apply.ClusterTime.Ticks), message, command);
        return reply is StoreError error ? (state, Fail(error.ToString())) : (WithTimer(next), reply);
    });

    private void Read<T>(QueryHandler<T> query)
        where T : IStoreMessage => Query<T>((state, message) =>
    {
        if (Api.MayHaveOutdatedAccess && AccessRules.Govern(message))
            return Fail(AccessError.Outdated.ToString());
        var reply = AccessRules.Check(state, message) ?? ImportCommands.Check(state, message) ?? query(state, message, Now);
        return reply is StoreError error ? Fail(error.ToString()) : reply;
    });

    // Keep-alives postpone expiry without moving the timer. When it fires early, it finds nothing to expire and is set again.
    private StoreState WithTimer(StoreState state)
    {
        if (state.IsImporting || state.Sessions.Next is not { } next || (state.TimerAt != 0 && state.TimerAt <= next.EndsAt))
            return state;
        var wait = Math.Max(0, next.EndsAt - Apply.ClusterTime.Ticks);
        Timers.StartSingleTimer(SessionTimer, new EndSessions(), TimeSpan.FromTicks(wait));
        return state with { TimerAt = next.EndsAt };
    }
}
