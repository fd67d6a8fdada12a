using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The internals of a state machine, for one that hosts many entities and moves them between groups. Declarations belong in the state
/// machine's constructor, and all other members in its handlers.
/// </summary>
[ExtensionApi]
internal sealed class StateMachineApi(StateMachineBase machine)
{
    private readonly MachineDefinition _definition = machine.Definition;

    /// <inheritdoc cref="ForkHistory.LastForkIndex" />
    public long LastForkIndex => _definition.Runner?.Forks.LastForkIndex ?? 0;

    /// <summary>The group's <see cref="ForkHistory.LastRestoreIndexOf"/>.</summary>
    public long LastRestoreIndex => _definition.Runner is { } runner ? runner.Forks.LastRestoreIndexOf(runner.Group) : 0;

    /// <summary>The group's <see cref="ForkHistory.PointsOf"/>.</summary>
    public List<ForkPoint> ForkPoints => _definition.Runner is { } runner ? runner.Forks.PointsOf(runner.Group) : [];

    /// <summary>The group's <see cref="ForkHistory.RootIdOf"/>; zero without a log, as in a test.</summary>
    public ulong RootId => _definition.Runner is { } runner ? runner.Forks.RootIdOf(runner.Group) : 0;

    /// <summary>The group's client sessions. Available once the state machine has started.</summary>
    public SessionTable Sessions => _definition.Runner!.Sessions;

    /// <summary>Returns true if a named session is open or has expired lately. False without a log, as in a test.</summary>
    public bool RemembersSession(UInt128 hash) => _definition.Runner?.Sessions.Remembers(hash) == true;

    /// <summary>The active version of the state machine.</summary>
    public int ActiveVersion => _definition.Runner?.ActiveVersion ?? machine.Apply.ActiveVersion;

    /// <summary>True until the log has shown that all replicas run 1.2.0 or later. False without a log, as in a test.</summary>
    public bool MayHaveEarlierReplicas => !Has(Feature.StrictFormats);

    /// <summary>Returns true if the applied log has reached a feature's level, or if there is no log. For queries and snapshots.</summary>
    public bool Has(Feature feature) => _definition.Runner?.Level.Has(feature) ?? true;

    /// <summary>The level of the applied log; the newest if there is no log.</summary>
    public int FeatureLevel => _definition.Runner?.Level.Value ?? FeatureLevels.Newest;

    /// <summary>Like <see cref="Has"/>, as of the running command. A replay of the command gets the same value.</summary>
    public bool CommandHas(Feature feature) =>
        _definition.Runner is not { } runner || runner.Level.At(machine.Apply.Index) >= feature.Level;

    /// <summary>
    /// True in a query that no leader has confirmed, while the replica has no state yet, or its log holds one of the
    /// <see cref="GroupSettings.AccessChanges"/> that is not applied.
    /// </summary>
    public bool MayHaveOutdatedAccess => _definition.Runner?.MayHaveOutdatedAccess == true;

    /// <summary>True if no replica before 1.2.0 can apply the running command. A replay of the command gets the same value.</summary>
    public bool IsStrictCommand => machine.Apply.IsStrictEntry;

    /// <summary>The oldest version that the class implements.</summary>
    public int OldestVersion => _definition.Since;

    /// <summary>Observes how long the user's code runs.</summary>
    public HandlerWatch Watch => _definition.Watch;

    /// <inheritdoc cref="MachineDefinition.Losses" />
    public LossPolicy Losses => _definition.Losses;

    /// <inheritdoc cref="LossPolicy.IsChecked" />
    public bool IsStateChecked => Losses.IsChecked;

    /// <summary>True once the group has switched to decisions.</summary>
    public bool ReplicatesDecisions => ScheduledWork.Decisions.IsOn;

    /// <summary>The sequence number of the last published event.</summary>
    public long LastEvent => ScheduledWork.Feed.State.LastPublished;

    /// <summary>The sequence number that the next published event gets.</summary>
    public long NextEvent => ScheduledWork.Feed.State.Last + ScheduledWork.Feed.Published.Length + 1;

    /// <summary>The feed's state after the last command.</summary>
    public FeedState FeedState => ScheduledWork.Feed.State;

    /// <summary>The names of the feed's subscriptions, in order.</summary>
    public IEnumerable<string> Subscriptions => ScheduledWork.Feed.State.Subscriptions.Keys;

    /// <inheritdoc cref="ScheduledWork.NowTicks" />
    public long EntryTimeTicks => ScheduledWork.NowTicks;

    /// <summary>The pending timers with their serialized commands, ordered by due time.</summary>
    public IEnumerable<(string Key, long DueTicks, long IntervalTicks, ReadOnlyMemory<byte> Command)> Timers =>
        ScheduledWork.Timers.Select(static timer => (timer.Key, timer.DueTicks, timer.IntervalTicks, timer.Command));

    /// <summary>The keys and commands of the timers that stand for work that is set aside, ordered by key.</summary>
    public IEnumerable<(string Key, ReadOnlyMemory<byte> Command)> SetAside =>
        ScheduledWork.SetAside.Select(static timer => (timer.Key, timer.Command));

    /// <summary>The effects without a result, with their serialized messages, oldest first.</summary>
    public IEnumerable<(WorkId Id, ReadOnlyMemory<byte> Message)> Effects =>
        ScheduledWork.Effects.Select(static effect => (effect.Id, effect.Message));

    /// <summary>The rows on disk; see <see cref="DeclareRows"/>. Do not cache them in a constructor: all versions share them.</summary>
    public TableRows Rows => _definition.Rows ?? throw new InvalidOperationException("The state machine has not declared rows.");

    /// <summary>Changes whenever a snapshot replaces the <see cref="Rows"/>, so that no handler has seen what has changed.</summary>
    public int RowsGeneration => Rows.Generation;

    // Not cached: the definition's scheduled work is replaced by the instance that all versions of the state machine share.
    private ScheduledWork ScheduledWork => _definition.ScheduledWork;

    /// <summary>Whether an exception from a handler may have occurred on this replica only, so that it must not become a result.</summary>
    public static bool IsNonDeterministic(Exception thrown) => NonDeterministicFailure.InHandler(thrown);

    /// <inheritdoc cref="NonDeterministicFailure.OutsideLog" />
    public static bool IsFaultOutsideLog(Exception thrown) => NonDeterministicFailure.OutsideLog(thrown);

    /// <inheritdoc cref="HandlerExceptionLog.Report" />
    public static void ReportException(ActorSystem system, object request, Exception thrown) =>
        HandlerExceptionLog.Report(system, request, thrown);

    /// <summary>
    /// Declares the class with the user's handlers. The state machine takes its <see cref="StateMachineVersionAttribute"/>, and counts a
    /// missing dependency of its assembly as a failure of the replica.
    /// </summary>
    public void DeclareHostedType(Type type)
    {
        _definition.ReadVersionAttribute(type);
        _definition.HostedType = type;
    }

    /// <summary>Declares the entity whose types the snapshots describe, and how to tell whether any state of it is stored.</summary>
    public void DeclareEntity(IHostedEntity entity, Func<bool> hasEntities) =>
        (_definition.HostedEntity, _definition.HasEntities) = (entity, hasEntities);

    /// <summary>Declares the handler of a command or query.</summary>
    public void Declare(Handler handler) => _definition.Add(handler);

    /// <summary>Declares the handler of the built-in commands that control the event feed.</summary>
    /// <param name="before">Runs before each such command.</param>
    public void DeclareFeedCommands(Action before) => Declare(new Handler<FeedCommand>(
        command =>
        {
            before();
            return ScheduledWork.ExecuteFeedCommand(command);
        },
        isQuery: false));

    /// <summary>Declares a snapshot of parts that no later command changes. A restore calls <paramref name="clear"/> first.</summary>
    public void DeclareSnapshot<TPart>(Func<IEnumerable<TPart>> take, Action clear, Action<TPart> restore) =>
        _definition.Declare(new SnapshotInParts<TPart>(take, clear, restore) { IsStable = true });

    /// <summary>
    /// Declares that the state machine has <see cref="Rows"/> on disk. Its declared snapshot is stored with each checkpoint, so it should
    /// be small. Commands, the commit of a decision, upgrades, successions and the restore of a snapshot may write rows.
    /// </summary>
    /// <param name="recordsIndexes">
    /// False if replicas may write the same row at different entries, as when each converts its own snapshot. Only the keys are then
    /// compared between replicas.
    /// </param>
    /// <param name="isInUse">Returns false while there are no rows and snapshots are to be ordinary ones; null for never.</param>
    public void DeclareRows(bool recordsIndexes = true, Func<bool>? isInUse = null)
    {
        _definition.DeclareRows();
        (_definition.Rows!.RecordsIndexes, _definition.UsesRows) = (recordsIndexes, isInUse);
    }

    /// <inheritdoc cref="ApplyEntries.IsMemoryFull" />
    public bool IsMemoryFull => _definition.Runner?.Growth.IsMemoryFull == true;

    /// <summary>Declares the size of the state in memory; see <see cref="MeasuredState"/>.</summary>
    public void DeclareSize(string name, string remedy, Func<long> measure, Func<ObjectMemory>? objects = null) =>
        _definition.MeasuredState = new MeasuredState(name, remedy, measure) { MeasureObjects = objects };

    /// <summary>Declares how to write the state in a form that is the same on every replica.</summary>
    public void DeclareDigest(Action<IBufferWriter<byte>> write) => _definition.Declare(write);

    /// <summary>Declares the previous version of the state machine, and how to take over each part of its snapshot.</summary>
    /// <param name="previous">Creates the previous version.</param>
    /// <param name="take">Takes over a part.</param>
    /// <param name="prepare">See <see cref="DeclaredUpgrade.Prepare"/>.</param>
    public void DeclareUpgrade(Props previous, Action<object?> take, Action<StateMachineBase> prepare) =>
        _definition.Declare(new DeclaredUpgrade(previous, take) { Prepare = prepare });

    /// <inheritdoc cref="MachineDefinition.Redirect" />
    public void DeclareRedirect(Func<ReadOnlyMemory<byte>, object?> redirect) => _definition.Redirect = redirect;

    /// <summary>Declares that the state machine can replicate decisions.</summary>
    public void DeclareDecider(ICommandDecider decider, IWorkKeeper keeper)
    {
        _definition.Decider = decider;
        _definition.WorkKeeper = keeper;
    }

    /// <inheritdoc cref="LossPolicy.IsSourceChecked" />
    public void DeclareSourceCheck(Func<bool> isSourceChecked) => Losses.IsSourceChecked = isSourceChecked;

    /// <summary>Creates the hasher for the states of entities, under this state machine's policy on losses.</summary>
    public StateHasher HasherOf(Type state, Akka.Serialization.Serialization serialization) => new(state, serialization, Losses);

    /// <summary>Voids the decisions that were made before the current command, because it changes what they relied on.</summary>
    public void InvalidateDecisions() => _definition.Runner?.InvalidateDecisions();

    /// <summary>
    /// Creates the exception for a logged message that this version of the user's code cannot apply. It stops the replica.
    /// </summary>
    public static Exception Unsupported(string message, Exception? cause = null) => new UnknownCommandException(message, cause);

    /// <summary>Returns a serialized event, or throws if it is too large for the feed once some bytes are added.</summary>
    public static byte[] CheckEventSize(byte[] payload, int addedBytes)
    {
        Feed.CheckSize(payload.Length + addedBytes);
        return payload;
    }

    /// <summary>Creates the exception for an event, timer message or effect that cannot be read back.</summary>
    public static Exception Unreadable(string purpose, Type type, string error) => WorkEncoder.Unreadable(purpose, type, error);

    /// <summary>Returns the result with which a handler refuses its message.</summary>
    public static object Fail(string reason) => new CommandFailure(reason);

    /// <summary>Sends a message once the current command is committed, if this replica is the leader.</summary>
    public void Tell(PendingTell tell) => ScheduledWork.Tell(tell);

    /// <inheritdoc cref="Feed.AddSubscriptions" />
    public void AddSubscriptions(IEnumerable<string> names) => ScheduledWork.FeedToChange()?.AddSubscriptions(names);

    /// <inheritdoc cref="Feed.Purge" />
    public object? PurgeFeed(long upTo) => ScheduledWork.FeedToChange()?.Purge(upTo);

    /// <inheritdoc cref="Feed.CloseChunk" />
    public void CloseChunk(long upTo) => ScheduledWork.FeedToChange()?.CloseChunk(upTo);

    /// <inheritdoc cref="Feed.Erase" />
    public bool EraseEvents(IReadOnlyList<FeedChunk> chunks) => ScheduledWork.FeedToChange()?.Erase(chunks) == true;

    /// <summary>Evicts the reasons of the failures that some sessions keep for retries, and replaces or evicts their replies.</summary>
    /// <param name="isAffected">Selects sessions by name. That of a proxy's session is empty.</param>
    /// <param name="replace">Gets a serialized reply, and returns its replacement; empty to evict it.</param>
    public void RedactReplies(Func<ReadOnlySpan<byte>, bool> isAffected, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> replace) =>
        Sessions.Redact(isAffected, recorded => RecordedOutcome.Redact(recorded, replace));

    /// <inheritdoc cref="ScheduledWork.ThrowIfMalformed" />
    public void ThrowIfMalformed(string key, string kind) => ScheduledWork.ThrowIfMalformed(key, kind);

    /// <summary>Publishes a serialized event.</summary>
    public void ImportEvent(ReadOnlyMemory<byte> payload) => ScheduledWork.Feed.Publish(payload);

    /// <inheritdoc cref="Feed.UseStamp" />
    public void StampEvents(long stamp) => ScheduledWork.Feed.UseStamp(stamp);

    /// <inheritdoc cref="FeedArchive.MissingBytes" />
    public long UnarchivedBytes => FeedArchive.MissingBytes(ScheduledWork.Feed.State);

    /// <inheritdoc cref="MachineDefinition.OnSuccession" />
    public void DeclareSuccession(Action<Succession> adjust) => _definition.OnSuccession += adjust;

    /// <summary>Starts or replaces a timer. An interval of zero means that it fires once.</summary>
    public void StartTimer(string key, object command, TimeSpan delay, TimeSpan interval) =>
        ScheduledWork.StartTimer(key, command, delay, interval);

    /// <summary>Starts a timer that was taken from <see cref="Timers"/>, possibly of another group.</summary>
    public void ImportTimer(string key, ReadOnlyMemory<byte> command, long delayTicks, long intervalTicks) =>
        ScheduledWork.AddTimer(key, command, delayTicks, intervalTicks);

    /// <summary>Whether a timer is pending.</summary>
    public bool IsTimerActive(string key) => ScheduledWork.IsTimerActive(key);

    /// <summary>Returns the due time and the interval of a pending timer, for a query; null if there is no such timer.</summary>
    public (long DueTicks, long IntervalTicks)? FindTimer(string key) =>
        ScheduledWork.FindTimer(key) is { } timer ? (timer.DueTicks, timer.IntervalTicks) : null;

    /// <summary>Returns the serialized command of a pending timer; empty if there is no such timer.</summary>
    public ReadOnlyMemory<byte> CommandOfTimer(string key) => ScheduledWork.FindTimer(key)?.Command ?? default;

    /// <summary>Cancels a timer if it is pending.</summary>
    public void CancelTimer(string key) => ScheduledWork.CancelTimer(key);

    /// <summary>Starts an effect.</summary>
    public void StartEffect(object message) => ScheduledWork.StartEffect(message, needsGivenUpHandler: false);

    /// <summary>Starts an effect that was taken from <see cref="Effects"/>, possibly of another group.</summary>
    public void ImportEffect(ReadOnlyMemory<byte> message) => ScheduledWork.AddEffect(message);

    /// <summary>Returns the idempotency key of one of the <see cref="Effects"/>.</summary>
    public string KeyOf(WorkId effect) =>
        IdempotencyKeys.Of(IdempotencyKeys.PrefixOf(_definition.Runner!.Group), _definition.Runner.Forks, effect);

    /// <summary>Removes an effect, so that its result is ignored. This is not undone if the command fails.</summary>
    public void RemoveEffect(WorkId id) => ScheduledWork.Withdraw(id);
}
